using Paxtor.Cli.Tests.Commands;
using Paxtor.Coordination;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Wire;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>The leader serves one backup at a time.</summary>
[Trait("Run", "Full")]
public sealed class WaitingBackupTests
{
    [Fact]
    public async Task SecondBackup_SaysThatItWaits_AndCompletesAfterTheFirst()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        using TempFolder folder = new();
        foreach (string name in (string[])["a", "b"])
        {
            byte[] state = new StateRecord { Value = new byte[500_000] }.Encode();
            Transaction save = Transaction.Of(Operation.Put(StateKeys.OfName(name), state));
            await single.Node.OnStoreAsync(store => store.CommitAsync(save));
        }

        string errors = folder["errors"];
        await File.WriteAllTextAsync(errors, "");
        BackupPage page = await AskAsync(null);
        Task second = single.ExpectAsync(0, $"paxtor backup {folder["second"]} 2>{errors}");
        await Wait.UntilAsync(async () =>
        {
            page = await AskAsync(null); // Beginning again keeps the leader busy, however slow the machine is.
            return (await File.ReadAllTextAsync(errors)).Contains("serving another backup", StringComparison.Ordinal);
        });
        while (page.Status == BackupStatus.More)
            page = await AskAsync(page);
        await second;

        async Task<BackupPage> AskAsync(BackupPage? previous) =>
            await single.Node.OnStoreAsync(store => ((QuorumStore)store).ReadBackupPageAsync(1, previous));
    }
}
