using System.Net;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation.Text;
using Paxtor.Processes;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Storage;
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

    public PauseSetting Pauses { get; init; } = PauseSetting.Off;

    public required TimeSpan RequestTimeout { get; init; }

    /// <summary>The process classes that can be started here.</summary>
    public required ProcessDeclarations Declarations { get; init; }

    public required bool CopiesLocalMessages { get; init; }

    /// <summary>Whether the node is the whole cluster of a test host.</summary>
    public bool IsSoleVoterOfTest { get; init; }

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
    public static NodeSettings Read(PaxtorOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        List<string> warnings = EngineSetting.IgnoredConnection(options) is { } ignored ? [ignored] : [];
        List<string> tolerated = [];
        TimingSetting.Check(options, warnings, tolerated);
        ProcessSetting.Check(options);
        OnLost onLost = OnLostSetting.Read(options);
        string cluster = TypedText.Unpad(options.Cluster) ?? "";
        if (!NodeName.IsValidCluster(cluster))
            throw new PaxtorConfigurationException(
                $"Paxtor:Cluster is '{SettingText.Show(cluster)}': expected 1 to {NodeName.MaxNameChars} ASCII "
                    + "letters, digits, '-', '_' or '.', the same on every node."
            );
        string? listen = EndpointSetting.ReadListen(options.Listen);
        string? advertise = EndpointSetting.ReadAdvertise(options.Advertise, listen);
        string? directory = TypedText.Unpad(options.DataDirectory);
        if (options.Durability is not (DurabilityMode.Disk or DurabilityMode.Memory))
            throw new PaxtorConfigurationException(
                $"Paxtor:Durability has the invalid value {(int)options.Durability}: expected Disk or Memory."
            );

        CheckLocks(options.Locks);
        if (options.Engine is { } engine)
            EngineSetting.Check(options, engine, cluster);
        TimeSpan grace = TimingSetting.Grace(options);
        SettingOrigin origin = options.Engine?.ReadServers() ?? SettingOrigin.Of(options.Quorum, options.QuorumOrigin);
        if (origin.Warning is { } mixed)
            warnings.Add(mixed);
        tolerated.AddRange(options.Engine?.ReadTolerated() ?? []);
        if (origin.Tolerated is { } ambiguous)
            tolerated.Add(ambiguous);
        if (options.Strict && tolerated.Count > 0)
            throw new PaxtorConfigurationException(string.Join(' ', tolerated));
        warnings.AddRange(options.Read.Tolerated.Concat(tolerated).Distinct(StringComparer.Ordinal));
        IReadOnlyList<VoterAddress>? named = options.Engine is null ? ReadVoters(origin) : [];
        string? used =
            options.Engine is null && options.Durability == DurabilityMode.Disk
                ? DataDirectorySetting.Read("Paxtor:DataDirectory", options.DataDirectory, warnings)
                : null;
        string name = ReadName(options.Name, used, votes: named is null || used is not null);
        IReadOnlyList<VoterAddress> voters = named ?? [new VoterAddress(name, listen ?? "localhost:0")];
        VoterAddress? self = voters.FirstOrDefault(v => string.Equals(v.Name, name, StringComparison.Ordinal));
        bool votes = self is not null || used is not null || options.JoinsVoters;
        if (self is null && used is not null && listen is null)
            throw new PaxtorConfigurationException(
                $"This node's name, {name}, is not in Paxtor:Quorum "
                    + $"({string.Join(", ", voters.Select(static v => v.Name))}), but Paxtor:DataDirectory is set. If "
                    + "this node is one of those voters, set Paxtor:Name to its name in that list. To make it eligible "
                    + "to become a voter later, set Paxtor:Listen, such as '*:4700'. If it should never be a voter, "
                    + $"remove Paxtor:DataDirectory.{SourceOf(origin)}"
            );
        if (named is [_] && self is not null)
            throw new PaxtorConfigurationException(
                "Paxtor:Quorum lists only this node. If this node is the only voter, set Paxtor:Quorum to "
                    + $"'{PaxtorOptions.SingleQuorum}'. If not, list all voters: otherwise each node would grant every "
                    + $"lock by itself.{SourceOf(origin)}"
            );
        if (named is { Count: > 1 } && named.Count % 2 == 0)
            warnings.Add(
                $"Paxtor:Quorum lists {named.Count} voters. They tolerate no more failures than {named.Count - 1} "
                    + "voters do. Use an odd number."
            );
        CheckDirectory(options, votes, directory, warnings);
        string? listens = listen ?? (self is not null && named is not null ? DefaultListen(self) : null);
        if (listens is null && advertise is null && options.Processes.Classes.Count > 1)
            listens = options.FreePort ??= ChooseListen(options, named ?? [], origin);
        if (advertise is not null && listens is null)
            throw new PaxtorConfigurationException(
                "Paxtor:Advertise is set, but this node does not listen: set Paxtor:Listen."
            );
        NodeCredentials credentials = ReadSecurity(options, listen, advertise, named ?? []);
        if (votes && credentials.Now.Access.Role != AccessRole.Operator)
        {
            credentials.Now.Dispose();
            throw new PaxtorConfigurationException(
                $"This node is a voter ({(self is null ? "Paxtor:DataDirectory" : "Paxtor:Quorum")}), but has the "
                    + $"credential of a {credentials.Now.Access}. Voters require the cluster secret, or a certificate "
                    + "without a role."
            );
        }

        PauseSetting pauses = PauseSetting.Read(options, isSingle: named is null, credentials.Now.Access.Role);
        return new NodeSettings
        {
            Options = options.Copy(),
            Name = name,
            Cluster = cluster,
            Listen = listens,
            Advertise = advertise ?? (named is null ? null : self?.Endpoint),
            Voters = voters,
            Origin = origin,
            Engine = options.Engine,
            IsVoter = votes,
            Zone = TypedText.Unpad(options.Zone) ?? "",
            DataDirectory = used,
            SavesDiskSpace = used is not null && (options.IsDevelopment ?? PauseSetting.IsDevelopmentProcess()),
            Credentials = credentials,
            Session = new SessionOptions
            {
                TimeToLive = options.SessionTimeToLive,
                RenewalInterval = TimingSetting.Renewal(options),
                Margin = options.SessionMargin,
                Grace = grace,
                OnLost = onLost,
                CrashDelay = options.SessionCrashDelay,
                PauseAllowance = pauses.Allowance,
            },
            Pauses = pauses,
            RequestTimeout = new TimeSpan(Math.Max(options.RequestTimeout.Ticks, options.StallAllowance.Ticks)),
            Declarations = ReadProcesses(options),
            CopiesLocalMessages = options.Processes.CopyLocalMessages,
            IsSoleVoterOfTest = named is null && options.Host == HostKind.Test,
            Warnings = warnings,
        };
    }

    private static IReadOnlyList<VoterAddress>? ReadVoters(SettingOrigin origin)
    {
        try
        {
            return QuorumSetting.Read(origin.Entries);
        }
        catch (PaxtorConfigurationException e) when (SourceOf(origin) is { Length: > 0 } source)
        {
            throw new PaxtorConfigurationException(e.Message + source, e);
        }
    }

    /// <summary>Returns where a node listens that declares actor classes, or null if it must be told.</summary>
    private static string? ChooseListen(PaxtorOptions options, IReadOnlyList<VoterAddress> voters, SettingOrigin origin)
    {
        if (options.Engine?.ReadHosts() is not { } hosts)
            return options.Read.Connection is null ? null : FreePort.Towards(HostsOf(voters, options.Engine, origin));
        // A database on the loopback address may be a proxy in this pod. Only a credential allows another address.
        string?[] credentials = [options.Secret, options.SecretFile, options.CertificateFile];
        return FreePort.Towards(hosts, avoidsLoopback: SettingText.Split(credentials).Length > 0);
    }

    private static IEnumerable<string> HostsOf(
        IReadOnlyList<VoterAddress> voters,
        StoreEngine? engine,
        SettingOrigin origin
    ) =>
        engine is null
            ? voters.Select(static v => v.Endpoint[..v.Endpoint.LastIndexOf(':')].Trim('[', ']'))
            : SettingText
                .Split(origin.Entries)
                .Select(static url => Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) ? uri.IdnHost : url);

    /// <summary>Returns the end of an error about the voters, which says where they were set.</summary>
    private static string SourceOf(SettingOrigin origin) =>
        origin.Warning is { } warning ? $" {warning}"
        : origin.Source == SettingOrigin.Code ? ""
        : $" The value comes from {origin.Source}.";

    /// <summary>
    /// Returns the endpoint to listen on for a voter without <see cref="PaxtorOptions.Listen"/>. If its host is a DNS
    /// name, the voter listens on all addresses. A container may start before its own name resolves, and on Debian that
    /// name is 127.0.1.1 on the machine itself, where no other machine reaches it.
    /// </summary>
    private static string DefaultListen(VoterAddress self)
    {
        string host = self.Endpoint[..self.Endpoint.LastIndexOf(':')];
        bool isDnsName =
            !IPAddress.TryParse(host, out _)
            && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            && !host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);
        return isDnsName ? $"*{self.Endpoint[self.Endpoint.LastIndexOf(':')..]}" : self.Endpoint;
    }

    private static ProcessDeclarations ReadProcesses(PaxtorOptions options)
    {
        try
        {
            return new ProcessDeclarations(options.Processes, options.StallAllowance);
        }
        catch (ContractException e)
        {
            throw new PaxtorConfigurationException($"A declared actor class is invalid: {e.Message}", e);
        }
    }

    private static void CheckLocks(LockServiceOptions? locks)
    {
        if (locks is null)
            throw new PaxtorConfigurationException("Paxtor:Locks is null: do not set it, or set it to an object.");
        try
        {
            locks.Validate();
        }
        catch (ArgumentException e)
        {
            throw new PaxtorConfigurationException(
                $"Paxtor:Locks: {e.Message}{TimingSetting.UnitHint(locks.SlowWait)}",
                e
            );
        }
    }

    private static void CheckDirectory(PaxtorOptions options, bool votes, string? directory, List<string> warnings)
    {
        if (options.Durability == DurabilityMode.Memory)
        {
            if (votes && !options.EndsWithItsVoter)
                warnings.Add(
                    "Paxtor:Durability is Memory: this voter keeps no data on disk. When voters restart, a lock may "
                        + "have two owners, and fencing tokens are reset. For tests only."
                );
            if (directory is not null)
                warnings.Add("Paxtor:DataDirectory is ignored, because Paxtor:Durability is Memory.");
        }
        else if (votes && directory is null)
        {
            throw new PaxtorConfigurationException(
                "This node is a voter (Paxtor:Quorum), but Paxtor:DataDirectory is missing: set it to a directory on a local disk that survives restarts. Only this node may use it."
            );
        }
    }

    private static NodeCredentials ReadSecurity(
        PaxtorOptions options,
        string? listen,
        string? advertise,
        IReadOnlyList<VoterAddress> voters
    )
    {
        NodeCredentials credentials = new(new SecuritySetting(options), options.CredentialInterval);
        TransportSecurity security = credentials.Now;
        try
        {
            CheckEndpoint(security, "Paxtor:Listen", listen);
            CheckEndpoint(security, "Paxtor:Advertise", advertise);
            foreach (VoterAddress voter in voters)
                CheckEndpoint(security, "Paxtor:Quorum", voter.Endpoint);
            CheckEndpoint(
                security,
                "The node listens for calls of its actors",
                listen is null ? options.FreePort : null,
                " If all instances run on one machine, Paxtor:Listen=127.0.0.1:0 needs no secret."
            );
            return credentials;
        }
        catch (PaxtorConfigurationException)
        {
            security.Dispose();
            throw;
        }
    }

    private static void CheckEndpoint(TransportSecurity security, string setting, string? endpoint, string hint = "")
    {
        if (endpoint is null)
            return;
        try
        {
            security.CheckEndpoint(endpoint);
        }
        catch (TransportException e)
        {
            throw new PaxtorConfigurationException($"{setting}: {e.Message}{hint}", e);
        }
    }

    private static string ReadName(string? setting, string? directory, bool votes)
    {
        // The data belongs to a node name. The names of the program and the machine can change: a test host runs the
        // same application, and a new container uses the same volume.
        if (TypedText.Unpad(setting) is not { } name)
            return
                directory is not null
                && IdentityStore.FindNodeName(directory) is { } recorded
                && NodeName.IsValid(recorded)
                ? recorded
                : DefaultName(votes);
        return NodeName.IsValid(name)
            ? name
            : throw new PaxtorConfigurationException(
                $"Paxtor:Name is '{name}': expected 'name@host', made of ASCII letters, digits, '-', '_' and '.'."
            );
    }

    /// <summary>
    /// Returns the default name of a node without data. The names of clients on one machine must differ.
    /// </summary>
    private static string DefaultName(bool votes)
    {
        string program = Clean(Assembly.GetEntryAssembly()?.GetName().Name ?? "node");
        string host = Clean(Dns.GetHostName());
        string digits = votes ? "" : "-" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));
        return $"{program[..Math.Min(program.Length, NodeName.MaxNameChars - 9)]}{digits}@{host}";
    }

    private static string Clean(string text)
    {
        StringBuilder clean = new(text.Length);
        foreach (char c in text)
            clean.Append(char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' ? c : '-');
        return clean.Length == 0 ? "node" : clean.ToString();
    }
}
