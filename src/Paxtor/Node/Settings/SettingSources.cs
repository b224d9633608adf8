using Microsoft.Extensions.Configuration;

namespace Paxtor.Node;

/// <summary>Where a node's options were read, and what was wrong there. Empty if they come from code alone.</summary>
/// <remarks>
/// Mistakes are kept until validation, because code that runs after the binder decides what they mean: it may select
/// the engine to which an unknown section belongs.
/// </remarks>
internal sealed class SettingSources
{
    /// <summary>The name given to <c>AddPaxtor</c>. Empty for the default node.</summary>
    public string Name { get; set; } = "";

    /// <summary>The node's configuration section, or null.</summary>
    public IConfigurationSection? Section { get; set; }

    public SettingFindings Findings { get; } = new();

    /// <summary>The keys that match no setting. They may be the sections of an engine, or of other nodes.</summary>
    public List<IConfigurationSection> UnknownKeys { get; } = [];

    /// <summary>The key of the connection string that has set up the node, or null.</summary>
    public string? ConnectionKey { get; set; }

    /// <summary>Why a connection string that seems to be meant for the node cannot be used, or null.</summary>
    public string? ConnectionError { get; set; }

    /// <summary>Why a connection string was ignored, or null.</summary>
    public string? ConnectionWarning { get; set; }

    /// <summary>An engine that was selected as well as an exclusive one, or null.</summary>
    public StoreEngine? OtherEngine { get; set; }

    /// <summary>Why the node cannot start, under a tool that only needs to inject it. Otherwise null.</summary>
    public string? PostponedError { get; set; }
}
