using Microsoft.Extensions.Configuration;

namespace Paxtor.Node;

/// <summary>What reading a configuration has found besides the values, for the check of the options.</summary>
internal sealed class SettingsRead
{
    /// <summary>The name of the node's options. Empty for the default node.</summary>
    public string Name { get; set; } = "";

    /// <summary>The node's section, or null if the settings come from code alone.</summary>
    public IConfigurationSection? Section { get; set; }

    /// <summary>An engine that was selected as well as an exclusive one, or null.</summary>
    public StoreEngine? OtherEngine { get; set; }

    /// <summary>The errors, each with its remedy.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The mistakes that are errors with <see cref="PaxtorOptions.Strict"/>, and otherwise warnings.</summary>
    public List<string> Tolerated { get; } = [];

    /// <summary>Why a connection string that seems to be meant for the node cannot be used, or null.</summary>
    public string? ConnectionError { get; set; }

    /// <summary>Why the node cannot start, under a tool that only needs to inject it. Otherwise null.</summary>
    public string? PostponedError { get; set; }

    /// <summary>The keys that are no settings. They may be the sections of an engine, or of other nodes.</summary>
    public List<IConfigurationSection> Unknown { get; } = [];

    /// <summary>The key of the connection string that has set up the node, or null.</summary>
    public string? Connection { get; set; }

    /// <summary>Why a connection string was ignored, or null.</summary>
    public string? Warning { get; set; }
}
