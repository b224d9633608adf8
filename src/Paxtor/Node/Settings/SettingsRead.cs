using Microsoft.Extensions.Configuration;

namespace Paxtor.Node;

/// <summary>What reading a configuration has found besides the values. It is reported when the options are checked.</summary>
internal sealed class SettingsRead
{
    /// <summary>The errors, each with its remedy.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The keys that are no settings. They may be the sections of an engine, or of other nodes.</summary>
    public List<IConfigurationSection> Unknown { get; } = [];

    /// <summary>The key of the connection string that has set up the node, or null.</summary>
    public string? Connection { get; set; }

    /// <summary>Why a connection string was ignored, or null.</summary>
    public string? Warning { get; set; }
}
