using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The inputs of a map. A thread reads them ahead, so that their number is known soon, and a signal need not wait for
/// standard input.
/// </summary>
internal sealed class CommandInputs : IDisposable
{
    /// <summary>The maximum number of inputs that are read ahead.</summary>
    private const int Ahead = 1_000_000;

    private readonly BlockingCollection<string[]> ready = new(Ahead);
    private int count;
    private volatile Exception? error;

    private CommandInputs(IEnumerable<string[]> rows)
    {
        Thread reader = new(() => Read(rows)) { IsBackground = true, Name = "inputs" };
        reader.Start();
    }

    /// <summary>The number of inputs. Null until all were read.</summary>
    public int? Count => ready.IsAddingCompleted ? Volatile.Read(ref count) : null;

    /// <summary>Splits the words after the options into the command and its sources of inputs.</summary>
    /// <param name="words">The command, and then <c>:::</c> values or <c>::::</c> files, as with GNU parallel.</param>
    /// <param name="files">The files of <c>--arg-file</c>.</param>
    /// <param name="options">How a source is read.</param>
    /// <param name="command">The words of the command.</param>
    public static CommandInputs Open(
        IReadOnlyList<string> words,
        IReadOnlyList<string> files,
        InputOptions options,
        out IReadOnlyList<string> command
    )
    {
        int at = 0;
        while (at < words.Count && !IsMark(words[at]))
            at++;
        command = [.. words.Take(at)];
        List<(bool IsLinked, IEnumerable<string[]> Rows)> sources =
        [
            .. files.Select(f => (false, options.Split(options.ReadFile(f)))),
        ];
        while (at < words.Count)
        {
            string mark = words[at++];
            List<string> given = [];
            for (; at < words.Count && !IsMark(words[at]); at++)
                given.Add(words[at]);
            bool isLinked = mark.EndsWith('+');
            if (isLinked && sources.Count == 0)
                throw new PaxtorConfigurationException(
                    $"{mark} links its inputs to the preceding ones: start with :::"
                );
            if (mark.StartsWith("::::", StringComparison.Ordinal))
                sources.AddRange(given.Select(f => (isLinked, options.Split(options.ReadFile(f)))));
            else
                sources.Add((isLinked, options.Split(given.Select(ByteText.From))));
        }

        if (sources.Count == 0)
            sources.Add((false, options.Split(options.ReadFile("-"))));
        IEnumerable<string[]> rows = sources[0].Rows;
        foreach ((bool isLinked, IEnumerable<string[]> source) in sources.Skip(1))
        {
            string[][] all = [.. source];
            IEnumerable<string[]> before = rows;
            rows = isLinked
                ? before.Zip(all, static (a, b) => (string[])[.. a, .. b])
                : before.SelectMany(_ => all, static (a, b) => (string[])[.. a, .. b]);
        }

        if (options.Together > 1)
            rows = rows.Chunk(options.Together).Select(static c => (string[])[.. c.SelectMany(static r => r)]);
        return new CommandInputs(rows);
    }

    /// <summary>Returns the inputs, once.</summary>
    /// <exception cref="PaxtorConfigurationException">A file cannot be read.</exception>
    public IEnumerable<string[]> Take(CancellationToken cancellationToken)
    {
        foreach (string[] row in ready.GetConsumingEnumerable(cancellationToken))
            yield return row;
        if (error is { } failed)
            throw new PaxtorConfigurationException($"The inputs cannot be read: {failed.Message}", failed);
    }

    public void Dispose()
    {
        // The thread may still use the collection. It ends with the program.
    }

    private static bool IsMark(string word) => word is ":::" or "::::" or ":::+" or "::::+";

    private void Read(IEnumerable<string[]> rows)
    {
        try
        {
            foreach (string[] row in rows)
            {
                Interlocked.Increment(ref count);
                ready.Add(row);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            error = e;
        }

        ready.CompleteAdding();
    }
}

/// <summary>How sources of inputs are read.</summary>
/// <param name="End">The byte after each input.</param>
/// <param name="Columns">Separates the values of an input. Null if an input is one value.</param>
/// <param name="Together">The number of inputs for each command.</param>
internal sealed record InputOptions(byte End, Regex? Columns, int Together)
{
    /// <summary>Splits inputs into their values.</summary>
    public IEnumerable<string[]> Split(IEnumerable<string> inputs) =>
        inputs.Select(i => Columns is null ? [i] : Columns.Split(i));

    /// <summary>Reads the inputs of a file, or of standard input for <c>-</c>. Opens it at once.</summary>
    /// <exception cref="PaxtorConfigurationException">The file cannot be opened.</exception>
    public IEnumerable<string> ReadFile(string path)
    {
        try
        {
            return Read(path == "-" ? Console.OpenStandardInput() : File.OpenRead(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new PaxtorConfigurationException($"The inputs cannot be read: {e.Message}", e);
        }
    }

    private IEnumerable<string> Read(Stream stream)
    {
        using Stream source = stream;
        byte[] buffer = new byte[64 * 1024];
        int length = 0;
        while (true)
        {
            if (length == buffer.Length)
                Array.Resize(ref buffer, length * 2);
            int read = source.Read(buffer, length, buffer.Length - length);
            int begin = 0;
            int searched = length;
            length += read;
            while (buffer.AsSpan(searched, length - searched).IndexOf(End) is >= 0 and var at)
            {
                yield return System.Text.Encoding.Latin1.GetString(buffer, begin, searched + at - begin);
                begin = searched += at + 1;
            }

            if (read == 0)
            {
                if (length > begin)
                    yield return System.Text.Encoding.Latin1.GetString(buffer, begin, length - begin);
                yield break;
            }

            buffer.AsSpan(begin, length - begin).CopyTo(buffer);
            length -= begin;
        }
    }
}
