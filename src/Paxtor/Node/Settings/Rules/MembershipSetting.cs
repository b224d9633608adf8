using Paxtor.Quorum.Wire;

namespace Paxtor.Node;

/// <summary>
/// Who a node is, and whether it votes. <c>Quorum</c>, <c>Name</c>, <c>DataDirectory</c> and <c>Durability</c> decide
/// that together.
/// </summary>
internal sealed class MembershipSetting
{
    public required string Name { get; init; }

    /// <summary>Whether <c>Quorum</c> is <c>single</c>.</summary>
    public required bool IsSingle { get; init; }

    /// <summary>The voters: only this node with <c>single</c>, and none with another engine.</summary>
    public required IReadOnlyList<VoterAddress> Voters { get; init; }

    /// <summary>The directory that the node uses, or null.</summary>
    public required string? DataDirectory { get; init; }

    /// <summary>The voters that <c>Quorum</c> lists by name.</summary>
    public IReadOnlyList<VoterAddress> Listed => IsSingle ? [] : Voters;

    /// <summary>This node's entry in <see cref="Listed"/>, or null.</summary>
    public VoterAddress? OwnEntry => Listed.FirstOrDefault(voter => voter.Name == Name);

    public bool IsInQuorum => IsSingle || OwnEntry is not null;

    /// <summary>Whether this node votes, or can become a voter.</summary>
    public bool IsVoter => IsInQuorum || DataDirectory is not null || JoinsVoters;

    private bool JoinsVoters { get; init; }

    public static void CheckDurability(PaxtorOptions options)
    {
        if (options.Durability is not (DurabilityMode.Disk or DurabilityMode.Memory))
            throw new PaxtorConfigurationException(
                $"Paxtor:Durability has the invalid value {(int)options.Durability}: expected Disk or Memory."
            );
    }

    /// <exception cref="PaxtorConfigurationException">A setting is wrong, or they contradict each other.</exception>
    public static MembershipSetting Read(PaxtorOptions options, SettingOrigin origin, SettingFindings findings)
    {
        bool isEmbedded = options.Engine is null;
        IReadOnlyList<VoterAddress>? listed = isEmbedded ? ReadVoters(origin) : [];
        bool isSingle = listed is null;
        string? directory = null;
        if (isEmbedded && options.Durability == DurabilityMode.Disk)
            directory = DataDirectorySetting.Read("Paxtor:DataDirectory", options.DataDirectory, findings.Warnings);
        string name = NameSetting.ReadName(options, directory, isVoter: isSingle || directory is not null);
        string? listen = EndpointSetting.ReadListen(options.Listen);

        MembershipSetting member = new()
        {
            Name = name,
            IsSingle = isSingle,
            Voters = listed ?? [new VoterAddress(name, listen ?? "localhost:0")],
            DataDirectory = directory,
            JoinsVoters = options.JoinsVoters,
        };
        member.CheckVoters(listens: listen is not null, origin, findings);
        member.CheckStorage(options, findings);
        return member;
    }

    private static IReadOnlyList<VoterAddress>? ReadVoters(SettingOrigin origin)
    {
        string source = DescribeSource(origin);
        try
        {
            return QuorumSetting.Read(origin.Entries);
        }
        catch (PaxtorConfigurationException e) when (source.Length > 0)
        {
            throw new PaxtorConfigurationException(e.Message + source, e);
        }
    }

    /// <summary>Returns the end of an error about the voters, which says where they were set.</summary>
    private static string DescribeSource(SettingOrigin origin)
    {
        if (origin.Warning is not null)
            return $" {origin.Warning}";
        return origin.Source == SettingOrigin.Code ? "" : $" The value comes from {origin.Source}.";
    }

    private void CheckVoters(bool listens, SettingOrigin origin, SettingFindings findings)
    {
        // A voter with a misspelt name would otherwise run as a client, and its cluster would lack a vote.
        if (!IsInQuorum && DataDirectory is not null && !listens)
            throw new PaxtorConfigurationException(
                $"This node's name, {Name}, is not in Paxtor:Quorum "
                    + $"({string.Join(", ", Voters.Select(static v => v.Name))}), but Paxtor:DataDirectory is set. If "
                    + "this node is one of those voters, set Paxtor:Name to its name in that list. To make it eligible "
                    + "to become a voter later, set Paxtor:Listen, such as '*:4700'. If it should never be a voter, "
                    + $"remove Paxtor:DataDirectory.{DescribeSource(origin)}"
            );
        if (Listed.Count == 1 && IsInQuorum)
            throw new PaxtorConfigurationException(
                "Paxtor:Quorum lists only this node. If this node is the only voter, set Paxtor:Quorum to "
                    + $"'{PaxtorOptions.SingleQuorum}'. If not, list all voters: otherwise each node would grant every "
                    + $"lock by itself.{DescribeSource(origin)}"
            );
        if (Listed.Count > 0 && Listed.Count % 2 == 0)
            findings.Warnings.Add(
                $"Paxtor:Quorum lists {Listed.Count} voters. They tolerate no more failures than {Listed.Count - 1} "
                    + "voters do. Use an odd number."
            );
    }

    private void CheckStorage(PaxtorOptions options, SettingFindings findings)
    {
        bool hasDirectory = SettingText.IsSet(options.DataDirectory);
        bool isInMemory = options.Durability == DurabilityMode.Memory;
        if (IsVoter && !isInMemory && !hasDirectory)
            throw new PaxtorConfigurationException(
                "This node is a voter (Paxtor:Quorum), but Paxtor:DataDirectory is missing: set it to a directory on a "
                    + "local disk that survives restarts. Only this node may use it."
            );
        if (IsVoter && isInMemory && !options.EndsWithItsVoter)
            findings.Warnings.Add(
                "Paxtor:Durability is Memory: this voter keeps no data on disk. When voters restart, a lock may "
                    + "have two owners, and all states and jobs are lost. For tests only."
            );
        if (isInMemory && hasDirectory)
            findings.Warnings.Add("Paxtor:DataDirectory is ignored, because Paxtor:Durability is Memory.");
    }
}
