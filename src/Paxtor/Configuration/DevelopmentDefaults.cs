using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Defaults for settings that a node does not need on a developer's machine. They apply only there. Otherwise each of
/// three replicas without configuration would own every lock.
/// </summary>
internal sealed partial class DevelopmentDefaults(string name, IHostEnvironment? environment)
    : IPostConfigureOptions<PaxtorOptions>
{
    public const string Folder = ".paxtor";

    public void PostConfigure(string? optionsName, PaxtorOptions options)
    {
        if (!string.Equals(optionsName, name, StringComparison.Ordinal))
            return;
        ConnectionString.DropRepeatedVoters(options);
        options.IsDevelopment = environment?.IsDevelopment();
        ConnectionString.IgnoreIfUnneeded(options);
        MergedVoters.UseIfNeeded(options);
        if (environment?.IsDevelopment() != true)
            return;
        options.Processes.VerifyRoundTrips ??= true;
        if (options.Engine is not null)
            return;
        if (SettingText.Split(options.Quorum).Length == 0)
            options.QuorumOrigin = new SettingOrigin([PaxtorOptions.SingleQuorum], "the defaults for Development").Fill(
                options.Quorum
            );
        if (
            IsSingle(options)
            && options.Durability == DurabilityMode.Disk
            && TypedText.Unpad(options.DataDirectory) is null
        )
            options.DataDirectory = Path.Combine(environment.ContentRootPath, Folder, name.Length > 0 ? name : "data");
    }

    /// <summary>Keeps the default data directory out of version control.</summary>
    public static void IgnoreInGit(string? directory, IHostEnvironment? environment, ILogger log)
    {
        if (environment?.IsDevelopment() != true)
            return;
        string folder = Path.GetFullPath(Path.Combine(environment.ContentRootPath, Folder));
        string ignore = Path.Combine(folder, ".gitignore");
        try
        {
            if (
                string.Equals(Path.GetDirectoryName(directory), folder, StringComparison.Ordinal)
                && !File.Exists(ignore)
            )
                File.WriteAllText(ignore, "*\n");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotIgnored(log, folder, e.Message);
        }
    }

    private static bool IsSingle(PaxtorOptions options) =>
        SettingText.Split(options.Quorum) is [{ } only]
        && only.Equals(PaxtorOptions.SingleQuorum, StringComparison.OrdinalIgnoreCase);

    [LoggerMessage(EventId = 241, Level = LogLevel.Information, Message = "Add {Folder} to your .gitignore. {Reason}")]
    private static partial void LogNotIgnored(ILogger log, string folder, string reason);
}
