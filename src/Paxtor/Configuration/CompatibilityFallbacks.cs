using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Keeps configurations working that were written for releases which read no connection string, and left the merging
/// of lists to .NET. Each fallback applies only where the node could not start otherwise.
/// </summary>
internal static class CompatibilityFallbacks
{
    public static void Apply(PaxtorOptions options)
    {
        DropRepeatedVoters(options);
        if (options.Strict)
            return;
        IgnoreUnneededConnectionString(options);
        UseMergedVoters(options);
    }

    /// <summary>Undoes <c>Quorum.Add(GetConnectionString("paxtor"))</c>, which lists each voter twice.</summary>
    private static void DropRepeatedVoters(PaxtorOptions options)
    {
        SettingOrigin? loaded = options.QuorumList.Loaded;
        if (loaded is null || options.Sources.ConnectionKey is null)
            return;
        if (Sorted(options.Quorum).SequenceEqual(Sorted([.. loaded.Entries, .. loaded.Entries])))
            options.QuorumList.Load(loaded);

        static IEnumerable<string> Sorted(IEnumerable<string> voters) =>
            SettingText.Split(voters).Order(StringComparer.Ordinal);
    }

    /// <summary>
    /// Ignores an unusable string if the section or the code names a cluster: the program may read the string itself.
    /// Not with <c>single</c> or other servers, where a typing error would put one replica in another cluster.
    /// </summary>
    private static void IgnoreUnneededConnectionString(PaxtorOptions options)
    {
        SettingSources sources = options.Sources;
        bool hasCluster = options.Engine is null
            ? QuorumSetting.ListsVoters(options.Quorum)
            : !options.Engine.IsExclusive;
        if (sources.ConnectionError is null || !hasCluster)
            return;
        string text = ConfigurationLayer.RootOf(sources.Section)?[ConnectionString.KeyOf(sources.Name)] ?? "";
        if (ConnectionStringSyntax.MayNameOtherServers(text, SettingText.Split(options.Quorum)))
            return;
        sources.Findings.Tolerated.Add(
            $"{sources.ConnectionError} The node ignores this connection string. If it is not meant for Paxtor, "
                + "rename it."
        );
        sources.ConnectionError = null;
    }

    /// <summary>
    /// Uses the voters as .NET merges them, where <c>[]</c> changes nothing and <c>Paxtor__Quorum__0</c> overrides one.
    /// </summary>
    private static void UseMergedVoters(PaxtorOptions options)
    {
        SettingOrigin? loaded = options.QuorumList.Loaded;
        if (loaded?.Merged is null || options.Engine is not null || options.Sources.ConnectionKey is not null)
            return;
        bool isChangedByCode = !options.Quorum.SequenceEqual(loaded.Entries);
        if (isChangedByCode || !QuorumSetting.ListsVoters(loaded.Merged.Entries))
            return;
        if (NeedsMergedVoters(options, loaded.Merged))
            options.QuorumList.Load(loaded.Merged);
    }

    /// <summary>Whether <see cref="MembershipSetting"/> would refuse the list of the last source.</summary>
    private static bool NeedsMergedVoters(PaxtorOptions options, SettingOrigin merged)
    {
        string? name = TypedText.Unpad(options.Name);
        string[] voters = SettingText.Split(options.Quorum);
        // In Development, an empty list means 'single'.
        if (voters.Length == 0)
            return options.IsDevelopment != true;
        if (voters.Any(IsThisNode))
            return voters.Length == 1;
        bool mustBeListed =
            options.Durability == DurabilityMode.Disk
            && SettingText.IsSet(options.DataDirectory)
            && !SettingText.IsSet(options.Listen);
        return mustBeListed && SettingText.Split(merged.Entries).Any(IsThisNode);

        bool IsThisNode(string voter) =>
            voter.StartsWith($"{name}:", StringComparison.Ordinal)
            || voter.StartsWith($"{name}=", StringComparison.Ordinal);
    }
}
