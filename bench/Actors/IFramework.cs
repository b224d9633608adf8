using Paxtor.Bench.Processes;

namespace Paxtor.Bench.Actors;

/// <summary>An actor framework, with an actor that adds a number to its sum and returns the sum.</summary>
internal interface IFramework
{
    /// <summary>Hosts the actor for another process.</summary>
    Task HostAsync();

    /// <summary>Returns a caller of an actor in this process.</summary>
    Task<Func<Lap, Task>> LocalAsync();

    /// <summary>Returns a caller of the host's actor.</summary>
    Task<Func<Lap, Task>> RemoteAsync();

    /// <summary>Returns a caller that repeats a call until its lap is over, like Paxtor's callers.</summary>
    static Func<Lap, Task> Repeat<T>(Func<ValueTask<T>> call) =>
        async lap =>
        {
            long count = 0;
            for (; !lap.IsOver; count += Lap.Stride)
            {
                long begun = TimeProvider.System.GetTimestamp();
                await call();
                lap.Add(begun);
                for (int i = 1; i < Lap.Stride; i++)
                    await call();
            }

            lap.Count = count;
        };
}
