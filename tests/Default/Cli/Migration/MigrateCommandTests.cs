using Paxtor.Cli.Tests.Commands;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>What <c>paxtor migrate</c> refuses, and what it copies without understanding it.</summary>
public sealed class MigrateCommandTests : IDisposable
{
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    [Trait("Run", "Full")]
    public async Task Import_CopiesEveryRecord_AndRefusesOtherDataAndDamagedFiles()
    {
        await using SingleNode from = await SingleNode.StartAsync();
        await using SingleNode to = await SingleNode.StartAsync();
        // More records, and more bytes, than a transaction holds.
        await Task.WhenAll(Enumerable.Range(0, 300).Select(i => from.PutAsync(StateKeys.OfName(i), State(10))));
        await from.PutAsync(StateKeys.OfName("large"), State(1_000_000));
        await from.PutAsync(StateKeys.OfName("larger"), State(1_040_000));
        await from.PutAsync(StateKeys.StoreOf("cart.v1"), "database"u8.ToArray());
        await from.PutAsync(StoreKey.FromText("paxtor/of-a-later-version"), [1, 2, 3]);
        await to.PutAsync(StateKeys.OfName("stale"), State(1));
        await from.Node.Admin.RaiseTokensAsync(1L << 50);
        string file = folder["shop"];
        Assert.Contains(
            "Actors with a state or reminders: 302;",
            await from.ExpectAsync(0, $"paxtor migrate export {file}"),
            StringComparison.Ordinal
        );

        await Task.WhenAll(
            from.ExpectAsync(74, $"paxtor migrate export {file}", "already exists"),
            to.ExpectAsync(74, $"head -c -9 {file} >{file}.cut; paxtor migrate import {file}.cut", "is damaged")
        );
        await to.ExpectAsync(65, $"paxtor migrate import {file}", "such as the state of \"stale\"", "--replace");
        Assert.InRange((await to.Node.Admin.GetTokensAsync()).Base, 0, 1L << 49);

        await to.ExpectAsync(0, $"paxtor migrate import {file} --replace");
        Assert.Equal(await RecordsAsync(from), await RecordsAsync(to));
        long tokenBase = (await to.Node.Admin.GetTokensAsync()).Base;
        Assert.True(tokenBase > (await from.Node.Admin.GetTokensAsync()).Highest);

        // As after an interruption.
        await to.Node.Admin.States.DeleteAsync(new StateAddress(7, IsSingleton: false));
        await to.ExpectAsync(0, $"paxtor migrate import {file}");
        Assert.Equal(await RecordsAsync(from), await RecordsAsync(to));
        Assert.Equal(tokenBase, (await to.Node.Admin.GetTokensAsync()).Base);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task VoterThatHoldsALock_IsAnApplication()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        await using LockHandle held = await single.Node.Locks.AcquireAsync("held").WaitAsync(Wait.Limit);
        await single.ExpectAsync(
            75,
            $"paxtor backup {folder["backup"]} && paxtor migrate import {folder["backup"]}",
            "is in use by n1@127.0.0.1.",
            "'paxtor node'"
        );
        Assert.False(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task RecordThatIsSavedDuringTheImport_IsNotOverwritten()
    {
        await using SingleNode single = await SingleNode.StartAsync();
        KeyValue old = new(StateKeys.OfName("ada"), State(1), 2, 2, 1, default);
        ClusterImport import = new(InitialStateFromBackup.StateOf(2, [old]));
        ImportPlan plan = await import.PlanAsync(single.Node, CancellationToken.None);
        await single.PutAsync(old.Key, State(2));

        Assert.False(await import.ApplyAsync(single.Node, plan, CancellationToken.None));
        Assert.Equal(
            2,
            (await single.Node.Admin.States.FindAsync(new StateAddress("ada", false)))!.Value!.Value.Length
        );
    }

    private static byte[] State(int bytes) => new StateRecord { Class = "cart.v2", Value = new byte[bytes] }.Encode();

    private static async Task<(StoreKey Key, string Value)[]> RecordsAsync(SingleNode single) =>
        [
            .. (await single.Node.ReadBackupAsync(onWait: null, CancellationToken.None))
                .State.Records.Where(static r => r.Key[0] != 0)
                .Select(static r => (StoreKey.Copy(r.Key), Convert.ToBase64String(r.Value))),
        ];
}
