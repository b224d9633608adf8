using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;
using Paxtor.Testing.Stores;

namespace Paxtor.Tests.Node;

public sealed class StoreBackupTests
{
    private static readonly Schedule Daily = Schedule.Every(TimeSpan.FromDays(1));

    [Fact]
    public async Task States_AreSavedAllTheTime_AndTheBackupIsWhole()
    {
        TaskCompletionSource<Exception> fatal = new();
        using SerialLoop loop = new(TimeProvider.System, 1, fatal.SetResult);
        LockKey[] names = [.. Enumerable.Range(0, 3_000).Select(static i => (LockKey)LockKey.Tuple("ledger.v1", i))];
        StoreSnapshot? backup = null;
        await loop.RunOnLoopAsync(async () =>
            {
                MemoryStore store = new(loop);
                await store.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText("z"), new byte[1])));
                StateRecord record = Next(new StateRecord());
                foreach (LockKey name in names)
                    await store.CommitAsync(Save(name, null, record));
                Task saving = SaveAllAsync(store, record);
                StoreReading reading = await StoreReading.ReadAsync(store, onWait: null, CancellationToken.None);
                Assert.False(reading.IsOneMoment);
                backup = StoreBackup.StateOf(reading);
                await saving;
            })
            .WaitAsync(Wait.Limit);

        StoreStateMachine restored = new(new StoreStateMachineOptions());
        restored.Restore(InitialStateFromBackup.Rebase(backup!.Encode()));
        List<StoreKey> wakes = [];
        restored.ForEach(KeyRange.Prefix(StateKeys.Wakes), r => wakes.Add(StoreKey.Copy(r.Key)));
        List<StoreKey> expected = [];
        foreach (LockKey name in names)
        {
            StateRecord saved = StateRecord.Decode(restored.Find(StateKeys.OfName(name).Span)!.Value.ToArray());
            expected.Add(StateKeys.Wake(saved.WakeAt!.Value, name));
        }

        Assert.Equal(expected.Order(), wakes);
        Assert.True(expected.Select(StateKeys.TimeOfWake).Distinct().Count() > 1, "Nothing was saved meanwhile.");
        Assert.NotNull(restored.Find("z"u8));
        Assert.False(fatal.Task.IsCompleted);

        async Task SaveAllAsync(MemoryStore store, StateRecord first)
        {
            StateRecord[] records = [.. names.Select(_ => first)];
            while (backup is null)
            {
                for (int i = 0; i < names.Length && backup is null; i += 10)
                {
                    StateRecord next = Next(records[i]);
                    await store.CommitAsync(Save(names[i], records[i], next));
                    records[i] = next;
                }
            }
        }
    }

    private static Transaction Save(LockKey name, StateRecord? before, StateRecord next) =>
        Transaction.Of(StateWriter.Replace(StateKeys.OfName(name), name, before, next));

    private static StateRecord Next(StateRecord record) =>
        record with
        {
            Number = record.Number + 1,
            Value = new byte[1],
            Reminders = [new ReminderRecord("later", Daily, 9), new ReminderRecord("daily", Daily, record.Number % 7)],
            Start = new byte[1],
        };
}
