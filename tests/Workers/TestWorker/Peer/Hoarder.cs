using System.Collections.Concurrent;

namespace Paxtor.Workers;

/// <summary>A large argument that is no byte array.</summary>
/// <param name="Pages">Its text.</param>
public sealed record Hoard(IReadOnlyList<string> Pages);

/// <summary>Takes large messages, and handles none while it is held.</summary>
[ProcessContract("hoarder")]
public interface IHoarder
{
    /// <summary>Handles nothing more until <see cref="Hoarder.Open"/>.</summary>
    [OneWay]
    ValueTask HoldAsync(string gate);

    /// <summary>Takes a message whose sender can wait.</summary>
    [OneWay]
    ValueTask PutAsync(byte[] data);

    /// <summary>Takes a message whose sender cannot wait.</summary>
    void Put(Hoard parcel);

    /// <summary>Takes a call.</summary>
    Task TakeAsync(byte[] data);

    /// <summary>Returns how many large messages it has handled.</summary>
    Task<int> CountAsync();
}

/// <summary>See <see cref="IHoarder"/>.</summary>
[Process("hoarder")]
public sealed class Hoarder : IHoarder
{
    private static readonly ConcurrentDictionary<string, TaskCompletionSource> Gates = new();
    private int count;

    /// <summary>Released for each large message that a process of this program has handled.</summary>
    public static SemaphoreSlim Handled { get; } = new(0);

    /// <summary>Lets the processes of this program go on that are held at a gate.</summary>
    public static void Open(string gate) => Gate(gate).TrySetResult();

    /// <inheritdoc/>
    public ValueTask HoldAsync(string gate) => new(Gate(gate).Task);

    /// <inheritdoc/>
    public ValueTask PutAsync(byte[] data) => new(TakeAsync(data));

    /// <inheritdoc/>
    public void Put(Hoard parcel) => Handle();

    /// <inheritdoc/>
    public Task TakeAsync(byte[] data) => Task.FromResult(Handle());

    /// <inheritdoc/>
    public Task<int> CountAsync() => Task.FromResult(count);

    private int Handle()
    {
        Handled.Release();
        return ++count;
    }

    private static TaskCompletionSource Gate(string gate) =>
        Gates.GetOrAdd(gate, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
}

/// <summary>Sends large messages within its node.</summary>
[ProcessContract("flooder")]
public interface IFlooder
{
    /// <summary>Sends up to 478 messages of 1 MiB to busy processes, until one is refused.</summary>
    /// <param name="how">"void", "task" or "call". None of them is awaited.</param>
    /// <param name="receivers">The number of processes.</param>
    /// <returns>How many were accepted, how many were handled, and the refusal.</returns>
    Task<string[]> FloodAsync(string how, int receivers);

    /// <summary>See <see cref="Hoarder.Open"/>.</summary>
    Task OpenAsync(string gate);
}

/// <summary>See <see cref="IFlooder"/>.</summary>
[Process("flooder")]
public sealed class Flooder(ProcessContext context) : IFlooder
{
    /// <summary>The number of messages that do not fit into a heap of 512 MiB.</summary>
    public const int Messages = 478;

    /// <inheritdoc/>
    public async Task<string[]> FloodAsync(string how, int receivers)
    {
        string gate = $"{how} {receivers}";
        List<IHoarder> all = [];
        for (int i = 0; i < receivers; i++)
        {
            Pid pid = await context.Processes.StartAsync(ProcessSpec.For<Hoarder>());
            all.Add(context.Processes.Get<IHoarder>(pid, new CallOptions { Timeout = TimeSpan.FromMinutes(2) }));
            await all[i].HoldAsync(gate);
        }

        List<Task> sent = [];
        string refusal = "";
        try
        {
            while (sent.Count < Messages)
            {
                Task task = SendAsync(all[sent.Count % receivers], how);
                if (task.IsFaulted)
                    await task;
                sent.Add(task);
            }
        }
        catch (LimitReachedException e)
        {
            refusal = e.Message;
        }

        Hoarder.Open(gate);
        await Task.WhenAll(sent);
        // A mailbox that is still full may refuse the next call too.
        for (int i = 0; i < sent.Count; i++)
            await Hoarder.Handled.WaitAsync();
        int[] handled = await Task.WhenAll(all.Select(static h => h.CountAsync()));
        return [$"{sent.Count}", $"{handled.Sum()}", refusal];
    }

    /// <inheritdoc/>
    public Task OpenAsync(string gate)
    {
        Hoarder.Open(gate);
        return Task.CompletedTask;
    }

    private static Task SendAsync(IHoarder hoarder, string how)
    {
        if (how != "void")
            return how == "call" ? hoarder.TakeAsync(new byte[1 << 20]) : hoarder.PutAsync(new byte[1 << 20]).AsTask();
        hoarder.Put(new Hoard([new string('a', 1 << 18), new string('b', 1 << 18)]));
        return Task.CompletedTask;
    }
}
