namespace Paxtor.Cli.Pools;

/// <summary>What one command gets.</summary>
/// <param name="Values">The values of its placeholders, as <see cref="ByteText"/>.</param>
internal sealed record CommandInput(string[] Values)
{
    /// <summary>The number of values of one input, if the command has several.</summary>
    public int Width { get; init; } = Math.Max(1, Values.Length);

    /// <summary>Its standard input. Null for none.</summary>
    public byte[]? Data { get; init; }

    /// <summary>More standard input, after <see cref="Data"/>.</summary>
    public FilePart? Part { get; init; }

    /// <summary>The length of its standard input.</summary>
    public long Length => (Data?.Length ?? 0) + (Part?.Length ?? 0);

    /// <summary>About how much memory it takes.</summary>
    public long Size => SizeOf(Values) + (Data?.Length ?? 0);

    public static long SizeOf(string[] values)
    {
        long size = 80;
        foreach (string value in values)
            size += 32 + (2L * value.Length);
        return size;
    }
}

/// <summary>
/// The inputs of a map. A thread reads them ahead, so that their number is known soon, and a signal need not wait for
/// standard input.
/// </summary>
internal sealed class CommandInputs
{
    /// <summary>The memory for inputs that are read ahead.</summary>
    private const long AheadBytes = 16 << 20;

    private readonly Queue<CommandInput> ready = new();
    private long bytes;
    private int count;
    private int? total;
    private bool isOver;
    private Exception? error;

    /// <param name="inputs">The inputs.</param>
    /// <param name="total">Their number, if it is known already.</param>
    public CommandInputs(IEnumerable<CommandInput> inputs, int? total)
    {
        this.total = total;
        new Thread(() => Read(inputs)) { IsBackground = true, Name = "inputs" }.Start();
    }

    /// <summary>The number of inputs. Null until all were read.</summary>
    public int? Count
    {
        get
        {
            lock (ready)
                return total;
        }
    }

    /// <summary>Whether an exception means that inputs cannot be read.</summary>
    public static bool IsUnreadable(Exception e) =>
        e is IOException or InvalidDataException or UnauthorizedAccessException;

    public static PaxtorConfigurationException Unreadable(Exception e) =>
        new($"The inputs cannot be read: {e.Message}", e);

    /// <summary>Returns the inputs, once.</summary>
    /// <param name="enough">Ends them early.</param>
    /// <exception cref="PaxtorConfigurationException">The rest cannot be read.</exception>
    public IEnumerable<CommandInput> Take(CancellationToken enough)
    {
        using CancellationTokenRegistration waking = enough.UnsafeRegister(_ => Change(static () => { }), null);
        while (Next(enough) is { } input)
            yield return input;
    }

    private CommandInput? Next(CancellationToken enough)
    {
        lock (ready)
        {
            while (ready.Count == 0 && !isOver && !enough.IsCancellationRequested)
                Monitor.Wait(ready);
            if (enough.IsCancellationRequested)
                return null;
            if (!ready.TryDequeue(out CommandInput? input))
                return error is null ? null : throw (error as PaxtorConfigurationException ?? Unreadable(error));
            // The reader is woken when there is room for many inputs.
            if (bytes > AheadBytes / 2 && bytes - input.Size <= AheadBytes / 2)
                Monitor.PulseAll(ready);
            bytes -= input.Size;
            return input;
        }
    }

    private void Change(Action change)
    {
        lock (ready)
        {
            change();
            Monitor.PulseAll(ready);
        }
    }

    private void Read(IEnumerable<CommandInput> inputs)
    {
        try
        {
            foreach (CommandInput input in inputs)
            {
                lock (ready)
                {
                    ready.Enqueue(input);
                    (bytes, count) = (bytes + input.Size, count + 1);
                    Monitor.PulseAll(ready);
                    while (bytes > AheadBytes)
                        Monitor.Wait(ready);
                }
            }

            Change(() => (total, isOver) = (count, true));
        }
        catch (Exception e) when (IsUnreadable(e) || e is PaxtorConfigurationException)
        {
            Change(() => (error, isOver) = (e, true));
        }
    }
}
