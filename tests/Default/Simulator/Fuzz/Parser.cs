using Paxtor.Foundation.Wire;

namespace Fuzz;

/// <summary>A reader of bytes from outside.</summary>
/// <param name="Name">What it reads.</param>
/// <param name="Read">Reads an input. Catches what the callers in the product catch, and nothing else.</param>
/// <param name="Seeds">Well-formed inputs, written by the product.</param>
internal sealed record Parser(string Name, Action<byte[]> Read, params byte[][] Seeds)
{
    // A reader may copy what it reads a few times, and makes objects for it. A MiB covers what is made once.
    private const long BytesPerByte = 1024;
    private const long BytesAlways = 1 << 20;

    /// <summary>The folder for inputs that are read from a file. In memory on Linux, where the fuzzer runs.</summary>
    public static string Scratch => OperatingSystem.IsLinux() ? "/dev/shm" : Path.GetTempPath();

    /// <summary>Reads an input, and throws when that takes memory out of proportion to the input's length.</summary>
    public void Run(byte[] input)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        Read(input);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        if (allocated > BytesAlways + ExtraBytes + (BytesPerByte * input.Length))
            throw new InvalidOperationException($"{Name} allocated {allocated} bytes for {input.Length}.");
    }

    /// <summary>What an input may allocate whatever its length, for readers that make larger objects.</summary>
    public long ExtraBytes { get; init; }

    /// <summary>How many inputs the quick test tries.</summary>
    public int Mutations { get; init; } = 3_000;

    /// <summary>Writes a seed.</summary>
    public static byte[] Written(Action<ProtoWriter> write)
    {
        ProtoWriter writer = new();
        write(writer);
        return writer.Written.ToArray();
    }

    /// <summary>Reads what may be refused in one way only.</summary>
    public static void Unless<TRefusal>(Action read)
        where TRefusal : Exception
    {
        try
        {
            read();
        }
        catch (TRefusal)
        {
            // Malformed, and the caller says so.
        }
    }
}
