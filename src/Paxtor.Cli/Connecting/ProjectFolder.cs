using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.UserSecrets;
using Paxtor.Cli.Parsing;
using Paxtor.Hosting;
using Paxtor.Node;
using Paxtor.Quorum.Storage;

namespace Paxtor.Cli.Connecting;

/// <summary>The configuration of the application in the working directory, layered as its host does it.</summary>
internal sealed partial class ProjectFolder
{
    public ProjectFolder()
    {
        string[] projects = Directory.GetFiles(".", "*.*proj", new EnumerationOptions());
        Project = string.Concat(projects.Select(static p => SettingFile.Read("The project", p)));
        DataDirectories = FindDataDirectories();
        // A published application has appsettings.Development.json too.
        string usual = projects is [] && DataDirectories is [] ? "Production" : "Development";
        string name = Variables.ReadClean("DOTNET_ENVIRONMENT")
            ?? Variables.ReadClean("ASPNETCORE_ENVIRONMENT")
            ?? usual;
        IsDevelopment = name.Equals("Development", StringComparison.OrdinalIgnoreCase);
        Add("appsettings.json");
        Add($"appsettings.{name}.json");
        if (IsDevelopment && SecretsId().Match(Project) is { Success: true } id)
            Add(PathHelper.GetSecretsPathFromSecretsId(id.Value));
        Configuration.AddEnvironmentVariables();
    }

    public ConfigurationManager Configuration { get; } = new();

    public List<string> Sources { get; } = [];

    /// <summary>The text of the project file.</summary>
    public string Project { get; }

    public bool IsDevelopment { get; }

    /// <summary>The data directories that nodes in Development have left here.</summary>
    public string[] DataDirectories { get; }

    /// <summary>The folder alone proves nothing: in the home directory, it holds the sockets of pools.</summary>
    private static string[] FindDataDirectories()
    {
        if (!Directory.Exists(DevelopmentDefaults.Folder))
            return [];
        string[] all = Directory.GetDirectories(DevelopmentDefaults.Folder, "*", new EnumerationOptions());
        return Array.FindAll(all, static directory => File.Exists(Path.Join(directory, IdentityStore.Name)));
    }

    private void Add(string file)
    {
        if (!File.Exists(file))
            return;
        Sources.Add(file);
        try
        {
            Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(SettingFile.Read("The file", file))));
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            // The parser's message may quote a secret.
            string why = e is JsonException json ? $"Line {json.LineNumber + 1} is not valid JSON." : e.Message;
            throw new PaxtorConfigurationException($"{file}: {why} Correct it, or pass --quorum.", e);
        }
    }

    [GeneratedRegex(@"(?<=<UserSecretsId>\s{0,99})[\w.{}-]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex SecretsId();
}
