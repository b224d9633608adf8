using Paxtor.Processes;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Names;

/// <summary>The end of a process that moves, on real threads.</summary>
public sealed class IdleExitTests
{
    [Fact]
    public async Task MessagesAtTheSameMoment_AreAllHandled_InTheirOrder()
    {
        await using TestNode node = await TestNode.StartAsync();
        Board board = new();
        ProcessRef name = node.Node.Names.Name("probe", ProcessSpec.For<Processes.Probe>(board.Id, ""));
        IProbe probe = node.Processes.Get<IProbe>(name, Deadlines.PatientCalls);
        int count = TestOptions.Scale(5_000, 20_000);
        Task sending = Task.Run(() =>
        {
            for (int i = 0; i < count; i++)
            {
                probe.Note($"note {i}");
                Thread.SpinWait(i % 500);
            }
        });
        int ended = 0;
        while (!sending.IsCompleted || ended == 0)
        {
            if (!node.Runtime.Table.Snapshot().Exists(static c => c.TryExitIdle(ExitReason.Shutdown)))
                continue;
            ended++;
            // The next process gets the messages that wait. If each one ended at once, they would be dropped in the
            // end.
            await probe.AddAsync(1);
        }

        await sending;
        await board.Saw($"note {count - 1}");
        Assert.Equal(
            Enumerable.Range(0, count).Select(static i => $"note {i}"),
            board.Lines.Where(static l => l.StartsWith("note", StringComparison.Ordinal))
        );
    }
}
