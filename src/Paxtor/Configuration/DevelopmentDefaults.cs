using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Defaults for settings that a node does not need on a developer's machine. They apply only there. Otherwise each of
/// three replicas without configuration would own every lock.
/// </summary>
internal static partial class DevelopmentDefaults
{
    public const string Folder = ".paxtor";

    public static void Apply(PaxtorOptions options, string name, string contentRoot)
    {
        options.Processes.VerifyRoundTrips ??= true;
        if (options.Engine is not null)
            return;
        if (options.QuorumList.IsBlank)
            options.QuorumList.Load(new SettingOrigin([PaxtorOptions.SingleQuorum], "the defaults for Development"));
        bool needsDirectory = QuorumSetting.IsSingle(options.Quorum) && options.Durability == DurabilityMode.Disk;
        if (needsDirectory && !SettingText.IsSet(options.DataDirectory))
            options.DataDirectory = Path.Combine(contentRoot, Folder, name.Length > 0 ? name : "data");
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

    [LoggerMessage(EventId = 241, Level = LogLevel.Information, Message = "Add {Folder} to your .gitignore. {Reason}")]
    private static partial void LogNotIgnored(ILogger log, string folder, string reason);
}
