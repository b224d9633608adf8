using System.Diagnostics;
using System.Globalization;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Three shells stand for a master, the shell of its worker, and the worker.</summary>
[NeedsLinux("sh and /proc")]
public sealed class MasterParentTests
{
    [Fact]
    public async Task Master_PausedAndThenKilled_HasEndedOnlyThen()
    {
        using Family family = await Family.StartAsync();
        MasterParent parent = MasterParent.Find(family.Worker, family.Master)!;
        Assert.False(parent.HasEnded);
        Signals.Send(family.Master, Signals.SIGSTOP);
        Assert.False(parent.HasEnded);
        Signals.Send(family.Master, Signals.SIGKILL);
        await Wait.UntilAsync(() => parent.HasEnded);
    }

    /// <summary>The worker has another parent then. That parent's parent is not the master either.</summary>
    [Fact]
    public async Task Shell_Killed_ProvesNothing()
    {
        using Family family = await Family.StartAsync();
        MasterParent parent = MasterParent.Find(family.Worker, family.Master)!;
        Signals.Send(family.Shell, Signals.SIGKILL);
        await WorkerProcesses.EndedAsync(family.Shell);
        Assert.False(parent.HasEnded);
        Assert.Null(MasterParent.Find(family.Worker, family.Master));
    }

    [Fact]
    public async Task Master_OnAnotherMachine_NothingIsProven()
    {
        using Family family = await Family.StartAsync();
        Assert.Null(MasterParent.Find(family.Worker, 0));
        // A process of that number runs here, too.
        Assert.Null(MasterParent.Find(family.Worker, Environment.ProcessId));
    }

    private sealed record Family(Process Process, int Master, int Shell, int Worker) : IDisposable
    {
        public static async Task<Family> StartAsync()
        {
            Process master = Process.Start(
                new ProcessStartInfo("sh", ["-c", "sh -c 'sleep 1000 & echo $$ $!; wait' & wait"])
                {
                    RedirectStandardOutput = true,
                }
            )!;
            string[] ids = (await master.StandardOutput.ReadLineAsync())!.Split(' ');
            return new Family(
                master,
                master.Id,
                int.Parse(ids[0], CultureInfo.InvariantCulture),
                int.Parse(ids[1], CultureInfo.InvariantCulture)
            );
        }

        public void Dispose()
        {
            foreach (int process in (int[])[Master, Shell, Worker])
                Signals.TrySend(process, Signals.SIGKILL);
            Process.Dispose();
        }
    }
}
