using System.Runtime.Versioning;

namespace Paxtor.Cli.Pools;

/// <summary>Runs the commands of a map on this machine, with a thread for each slot.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LocalMap(CommandMap map, MapPlan options)
{
    private int running;

    public void Run(CancellationToken cancellationToken)
    {
        using ProcessGroupGuard guard = new();
        using IEnumerator<ShellCommand> commands = map.Commands().GetEnumerator();
        map.Begin(() => $"{Volatile.Read(ref running)} running");
        List<Thread> slots = [];
        // Each slot gets its first command before any gets a second, and no slot is made without one.
        lock (commands)
        {
            while (slots.Count < options.Jobs && Next(commands) is { } first)
            {
                ShellSlot slot = new(options.Settings, slots.Count + 1, guard);
                guard.Note(slot.Number, 0);
                slots.Add(new Thread(() => Work(slot, first, commands, cancellationToken)) { IsBackground = true });
                slots[^1].Start();
            }
        }

        slots.ForEach(static slot => slot.Join());
    }

    private ShellCommand? Next(IEnumerator<ShellCommand> commands)
    {
        try
        {
            lock (commands)
                return commands.MoveNext() ? commands.Current : null;
        }
        catch (Exception e) when (CommandMap.Stops(e))
        {
            map.Stop(e);
            return null;
        }
    }

    private void Work(
        ShellSlot slot,
        ShellCommand first,
        IEnumerator<ShellCommand> commands,
        CancellationToken cancellationToken
    )
    {
        try
        {
            for (ShellCommand? command = first; command is not null; command = Next(commands))
            {
                using ResultPrinter.RunningCommand output = map.Results.Open(command);
                Interlocked.Increment(ref running);
                CommandEnd end = slot.Run(command, null, output, cancellationToken);
                Interlocked.Decrement(ref running);
                map.Take(output.Output, end);
            }
        }
        catch (Exception e) when (CommandMap.Stops(e))
        {
            map.Stop(e);
        }
    }
}
