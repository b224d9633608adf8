using Paxtor.Cli.Tests.Commands;
using Paxtor.Coordination;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Wire;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>The leader serves one backup at a time.</summary>
[Trait("Run", "Alone")]
public sealed class WaitingBackupTests
{
    [Fact]
    public async Task SecondBackup_SaysThatItWaits_AndCompletesOnceTheFirstHasStalled()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        using TempFolder folder = new();
        foreach (string name in (string[])["a", "b"])
        {
            byte[] state = new StateRecord { Value = new byte[500_000] }.Encode();
            Transaction save = Transaction.Of(Operation.Put(StateKeys.OfName(name), state));
            await single.Node.OnStoreAsync(store => store.CommitAsync(save));
        }

        BackupPage? first = await single.Node.OnStoreAsync(static s => ((QuorumStore)s).ReadBackupPageAsync(1, null));
        Assert.Equal(BackupStatus.More, first?.Status);
        await single.ExpectAsync(0, $"paxtor backup {folder["second"]}", "serving another backup");
    }
}
