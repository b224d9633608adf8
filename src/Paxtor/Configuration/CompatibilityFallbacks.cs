using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.Hosting;

/// <summary>
/// Serves configurations that rely on .NET's merging of lists, where <c>[]</c> changes nothing and
/// <c>Paxtor__Quorum__0</c> overrides one voter. It applies only where the node could not start otherwise.
/// </summary>
internal static class MergedVoters
{
    public static void UseIfNeeded(PaxtorOptions options)
    {
        if (
            options is not { Strict: false, Engine: null, Read.Connection: null, QuorumOrigin.Merged: { } merged }
            || !options.Quorum.SequenceEqual(options.QuorumOrigin.Entries)
            || !QuorumSetting.ListsVoters(merged.Entries)
        )
            return;
        string? name = TypedText.Unpad(options.Name);
        string[] voters = SettingText.Split(options.Quorum);
        bool mustBeListed =
            options.Durability == DurabilityMode.Disk
            && TypedText.Unpad(options.DataDirectory) is not null
            && TypedText.Unpad(options.Listen) is null;
        bool isNeeded =
            voters is [] ? options.IsDevelopment != true
            : voters.Any(IsThisNode) ? voters is [_]
            : mustBeListed && SettingText.Split(merged.Entries).Any(IsThisNode);
        if (isNeeded)
            options.QuorumOrigin = merged.Fill(options.Quorum);

        bool IsThisNode(string voter) =>
            voter.StartsWith($"{name}:", StringComparison.Ordinal)
            || voter.StartsWith($"{name}=", StringComparison.Ordinal);
    }
}
