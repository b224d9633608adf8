using Paxtor.Processes;
using Paxtor.Quorum.Wire;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>The checked settings of a node, with all defaults.</summary>
internal sealed class NodeSettings
{
    /// <summary>A copy of the options, for the values that need no cleaning and have no property here.</summary>
    public required PaxtorOptions Options { get; init; }

    public required SessionOptions Session { get; init; }

    public required string Name { get; init; }

    public required string Cluster { get; init; }

    /// <summary>See <see cref="PaxtorOptions.Application"/>. Empty if it has no name.</summary>
    public required string Application { get; init; }

    /// <summary>The endpoint to listen on, or null.</summary>
    public required string? Listen { get; set; }

    /// <summary>
    /// The configured endpoint at which other nodes reach this one. Null to derive it from <see cref="Listen"/>.
    /// </summary>
    public required string? Advertise { get; set; }

    public required IReadOnlyList<VoterAddress> Voters { get; init; }

    /// <summary>The voters or the servers of the engine as they were set, and their source. For the log.</summary>
    public required SettingOrigin Origin { get; init; }

    /// <summary>The engine, or null for the embedded quorum.</summary>
    public required StoreEngine? Engine { get; init; }

    /// <summary>Whether this node votes, or can become a voter.</summary>
    public required bool IsVoter { get; init; }

    /// <summary>See <see cref="PaxtorOptions.Zone"/>. Empty if there is none.</summary>
    public required string Zone { get; init; }

    /// <summary>A voter's directory. Null when it keeps its data in memory.</summary>
    public required string? DataDirectory { get; set; }

    /// <summary>Whether a small data directory matters more than room for the day on which the disk is full.</summary>
    public bool SavesDiskSpace { get; init; }

    public required NodeCredentials Credentials { get; init; }

    /// <summary>The credentials that the node uses at this moment.</summary>
    public TransportSecurity Security => Credentials.Now;

    /// <summary>The node's section of the configuration, such as <c>Paxtor:orders</c>, for messages.</summary>
    public string Section => Options.Sources.Section?.Path ?? PaxtorOptions.SectionName;

    public PauseSetting Pauses { get; init; } = PauseSetting.Off;

    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>The process classes that can be started here.</summary>
    public required ProcessDeclarations Declarations { get; init; }

    public required bool CopiesLocalMessages { get; init; }

    /// <summary>Whether the node is the whole cluster of a test host.</summary>
    public bool IsSoleVoterOfTest { get; init; }

    /// <summary>Whether the node is the whole cluster, in Development.</summary>
    public bool IsSoleVoterInDevelopment { get; init; }

    /// <summary>Whether its start would crowd an application's log. Aspire's voter has a log of its own.</summary>
    public bool StartsQuietly => IsSoleVoterInDevelopment && HasHost;

    /// <summary>Whether the program has given the node no logger.</summary>
    public bool HasNoLog { get; set; }

    /// <summary>Whether a host tells the node when to take work, and ends the process after it has stopped.</summary>
    public bool HasHost { get; set; }

    /// <summary>Warnings for the log about settings that are allowed but are probably mistakes.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="PaxtorConfigurationException">
    /// A setting is wrong. The message names it and says what to do.
    /// </exception>
    public static NodeSettings Read(PaxtorOptions options) => SettingsValidator.Validate(options);
}
