namespace Paxtor.Cli.Pools;

/// <summary>Gives several inputs to one command.</summary>
internal static class InputGroups
{
    /// <summary>
    /// The length that a filled command stays below. It is that of GNU parallel, so the groups are too.
    /// </summary>
    private const int MaxCommandBytes = 63_664;

    /// <summary>The maximum size of the values of one command.</summary>
    private static readonly long MaxGroupBytes = Math.Max(64 << 20, 2L * InputLines.MaxBytes);

    /// <summary>Returns groups of a fixed number of inputs. For 0, each input gives a command without values.</summary>
    /// <param name="rows">The inputs.</param>
    /// <param name="count">Their number.</param>
    /// <param name="continues">Whether an input that ends with a blank does not count, as with <c>xargs -L</c>.</param>
    public static IEnumerable<string[]> Fixed(IEnumerable<string[]> rows, int count, bool continues)
    {
        List<string> values = [];
        (int taken, long bytes) = (0, 0);
        foreach (string[] row in rows)
        {
            values.AddRange(count > 0 ? row : []);
            bytes += CommandInput.SizeOf(row);
            if (bytes > MaxGroupBytes)
                throw new InvalidDataException(
                    $"the inputs of one command exceed {MaxGroupBytes >> 20} MiB. Give it fewer, or use -X."
                );
            if (continues && count > 0 && row[^1] is [.., ' ' or '\t'])
                values[^1] = values[^1].TrimEnd(' ', '\t');
            else if (++taken >= count)
                yield return Take();
        }

        if (values.Count > 0)
            yield return Take();

        string[] Take()
        {
            string[] group = [.. values];
            values.Clear();
            (taken, bytes) = (0, 0);
            return group;
        }
    }

    /// <summary>Returns as many inputs as fit into a command line. The last ones are spread over the slots.</summary>
    /// <param name="rows">The inputs.</param>
    /// <param name="command">The command.</param>
    /// <param name="most">The maximum number of inputs in a group.</param>
    /// <param name="slots">The number of slots.</param>
    public static IEnumerable<string[]> Fitting(
        IEnumerable<string[]> rows,
        CommandTemplate command,
        int most,
        int slots
    )
    {
        List<string[]> group = [];
        long length = 0;
        foreach (string[] row in rows)
        {
            int alone = LengthOf(row);
            int more = Math.Max(1, LengthOf([.. row, .. row]) - alone);
            if (group.Count > 0 && (group.Count >= most || length + more >= MaxCommandBytes))
            {
                yield return [.. group.SelectMany(static r => r)];
                group.Clear();
            }

            length = group.Count == 0 ? alone : length + more;
            group.Add(row);
        }

        foreach (string[][] part in group.Chunk(Math.Max(1, (group.Count + slots - 1) / slots)))
            yield return [.. part.SelectMany(static r => r)];

        int LengthOf(string[] values) => command.FillAsGnuParallel(new Filling(values, 1)).Length;
    }
}
