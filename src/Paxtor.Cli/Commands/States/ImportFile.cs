using System.Text;
using Microsoft.Win32.SafeHandles;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Commands;

/// <summary>
/// The records of an import. The whole input is read before the first is stored, so a wrong encoding or a missing end
/// changes nothing. A large input waits in a temporary file.
/// </summary>
internal sealed class ImportFile : IDisposable
{
    /// <summary>The most bytes of all records, so that an endless input does not fill the disk.</summary>
    public const long MaxBytes = 8L << 30;

    /// <summary>With more invalid records than this, it is the wrong file.</summary>
    public const int MaxProblems = 100;

    private const int MemoryBytes = 4 << 20;

    private readonly List<(long Line, string Reason)> problems = [];
    private Stream records = new MemoryStream();
    private SafeFileHandle? file;

    /// <summary>The values that are JSON, but no record of an export.</summary>
    public IReadOnlyList<(long Line, string Reason)> Problems => problems;

    /// <summary>The number of valid records.</summary>
    public long Count { get; private set; }

    /// <exception cref="InputException">The input is refused as a whole.</exception>
    public void Load(Stream stream)
    {
        JsonInput input = new(stream, isList: true);
        try
        {
            while (input.Read() is { IsEmpty: false } value)
                Add(input.Line, value);
            records.Position = 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InputException(
                $"the input cannot be read, or buffered in {Path.GetTempPath()}: {e.Message.TrimEnd('.')}. Set "
                    + "TMPDIR to choose the directory that buffers large inputs."
            );
        }
    }

    /// <summary>Returns the valid records in their order, each with its size.</summary>
    public IEnumerable<(long Line, StateAddress Address, StateRecord Record, int Bytes, bool IsJson)> Read()
    {
        using BinaryReader reader = new(records, Encoding.UTF8, leaveOpen: true);
        for (long i = 0; i < Count; i++)
        {
            long line = reader.ReadInt64();
            StateAddress address = new(new LockKey(reader.ReadBytes(reader.ReadInt32())), reader.ReadBoolean());
            byte[] record = reader.ReadBytes(reader.ReadInt32());
            yield return (line, address, StateRecord.Decode(record), record.Length, reader.ReadBoolean());
        }
    }

    /// <summary>Closes the file without flushing its stream, which would fail again if the disk is full.</summary>
    public void Dispose() => file?.Dispose();

    private void Add(long line, ReadOnlySpan<byte> value)
    {
        try
        {
            (StateAddress address, StateRecord record, bool isJson) = StateLine.Read(value);
            Write(line, address, record.Encode(), isJson);
        }
        catch (FormatException e)
        {
            problems.Add((line, Output.Shorten(e.Message)));
            if (problems.Count > MaxProblems)
                throw new InputException(
                    $"more than {MaxProblems} values are not records of 'paxtor state export'. "
                        + $"Check that it is the right file. The first is on line {problems[0].Line}: "
                        + $"{problems[0].Reason}"
                );
        }
    }

    private void Write(long line, StateAddress address, byte[] record, bool isJson)
    {
        if (records.Position + record.Length > MaxBytes)
            throw new InputException($"the records up to line {line} exceed {MaxBytes >> 30} GiB. Split the file.");
        if (records is MemoryStream memory && memory.Length + record.Length > MemoryBytes)
        {
            // Only the user can read this file. Without a name, it is gone even if the command is killed.
            string path = Path.GetTempFileName();
            file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
            File.Delete(path);
            records = new FileStream(file, FileAccess.ReadWrite);
            memory.WriteTo(records);
        }

        using BinaryWriter writer = new(records, Encoding.UTF8, leaveOpen: true);
        writer.Write(line);
        writer.Write(address.Key.Encoded.Length);
        writer.Write(address.Key.Encoded);
        writer.Write(address.IsSingleton);
        writer.Write(record.Length);
        writer.Write(record);
        writer.Write(isJson);
        Count++;
    }
}
