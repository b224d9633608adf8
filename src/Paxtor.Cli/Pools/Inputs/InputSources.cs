using System.Runtime.Versioning;
using Paxtor.Cli.Files;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>How sources of inputs are read.</summary>
internal sealed record InputOptions
{
    /// <summary>The text after each input. Null for lines.</summary>
    public string? Delimiter { get; init; }

    /// <summary>Separates the values of an input. Null if an input is one value.</summary>
    public PerlPattern? Columns { get; init; }

    /// <summary>Removes white space from a value. Null to keep it.</summary>
    public Func<string, string>? Trim { get; init; }

    /// <summary>Whether the first input of each source names its values.</summary>
    public bool HasHeader { get; init; }

    /// <summary>Whether all sources are read side by side, and shorter ones repeat.</summary>
    public bool Links { get; init; }

    public bool SkipsEmpty { get; init; }

    public bool SkipsFirst { get; init; }
}

/// <summary>The sources that a command line names: <c>--arg-file</c>, <c>:::</c> and <c>::::</c>.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class InputSources
{
    private const string StandardInput = "-";

    private readonly List<Source> sources;

    /// <param name="words">The words after the options.</param>
    /// <param name="files">The files of <c>--arg-file</c>.</param>
    public InputSources(IReadOnlyList<string> words, IReadOnlyList<string> files)
    {
        Command = [.. words.TakeWhile(static w => !IsMark(w)).Select(ByteText.From)];
        sources = [.. files.Select(static f => new Source(f, [], false))];
        for (int at = Command.Count; at < words.Count; )
        {
            string mark = words[at++];
            string[] given = [.. words.Skip(at).TakeWhile(static w => !IsMark(w))];
            at += given.Length;
            bool isLinked = mark.EndsWith('+');
            if (isLinked && sources.Count == 0)
                throw new PaxtorConfigurationException(
                    $"{mark} links its inputs to the preceding ones: start with :::"
                );
            if (mark.StartsWith("::::", StringComparison.Ordinal))
                sources.AddRange(given.Select(f => new Source(f, [], isLinked)));
            else
                sources.Add(new Source(null, given, isLinked));
        }
    }

    /// <summary>The words of the command, as <see cref="ByteText"/>.</summary>
    public IReadOnlyList<string> Command { get; }

    /// <summary>The files that are named.</summary>
    public IReadOnlyList<string> Files => [.. sources.Select(static s => s.File).OfType<string>()];

    public bool ReadsStandardInput => sources.Count == 0 || Files.Contains(StandardInput);

    /// <summary>Whether values stand on the command line.</summary>
    public bool HasValues => sources.Exists(static s => s.File is null);

    /// <summary>Opens a file, or standard input for <c>-</c>.</summary>
    /// <exception cref="PaxtorConfigurationException">It cannot be opened.</exception>
    public static Stream Open(string path)
    {
        try
        {
            return path == StandardInput ? Console.OpenStandardInput() : Descriptor.OpenRead(path);
        }
        catch (IOException e)
        {
            throw CommandInputs.Unreadable(e);
        }
    }

    /// <summary>Opens the sources, and returns all combinations of their inputs. Waits only for the headers.</summary>
    /// <param name="options">How they are read.</param>
    /// <param name="names">The names of the values, if the sources have headers.</param>
    /// <exception cref="PaxtorConfigurationException">A file cannot be opened.</exception>
    public IEnumerable<string[]> Read(InputOptions options, out List<string> names)
    {
        names = [];
        List<IEnumerable<string[]>> groups = [];
        foreach (Source source in sources.Count > 0 ? sources : [new Source(StandardInput, [], false)])
        {
            IEnumerable<string> lines = LinesOf(source, options).Skip(options.SkipsFirst && groups.Count == 0 ? 1 : 0);
            PerlPattern? columns = options.Columns;
            if (options.HasHeader)
            {
                IEnumerator<string> rest = lines.GetEnumerator();
                string header = rest.MoveNext() ? rest.Current : "";
                // As a spreadsheet exports it.
                columns ??= header.Contains('\t', StringComparison.Ordinal) ? new PerlPattern("\t", "--header") : null;
                names.AddRange((columns?.Split(header) ?? [header]).Select(static name => name.Trim(' ')));
                lines = Rest(rest);
            }

            if (options.SkipsEmpty)
                lines = lines.Where(static line => line.AsSpan().ContainsAnyExcept(" \t\r\n"));
            IEnumerable<string[]> rows = lines.Select(line => columns?.Split(line) ?? [line]);
            if (options.Trim is { } trim)
                rows = rows.Select(row => Array.ConvertAll(row, value => trim(value)));
            if (source.IsLinked)
                groups[^1] = groups[^1].Zip(rows, Join);
            else
                groups.Add(rows);
        }

        return groups.Count == 1 ? groups[0]
            : options.Links ? SideBySide(groups)
            : groups.Aggregate(Combine);
    }

    private static bool IsMark(string word) => word is ":::" or "::::" or ":::+" or "::::+";

    private static string[] Join(string[] first, string[] second) => [.. first, .. second];

    private static IEnumerable<string> Rest(IEnumerator<string> lines)
    {
        using (lines)
        {
            while (lines.MoveNext())
                yield return lines.Current;
        }
    }

    private static IEnumerable<string> LinesOf(Source source, InputOptions options)
    {
        if (source.File is { } file)
        {
            string name = file == StandardInput ? "standard input" : file;
            return options.Delimiter is { } delimiter
                ? InputLines.Delimited(Open(file), delimiter, name)
                : InputLines.OfText(Open(file), name);
        }

        if (
            options.Delimiter is null
            && source.Values.Any(static v => v.Contains('\n', StringComparison.Ordinal) && !Path.Exists(v))
        )
            Output.Warn(
                "a value after ::: has several lines, and stays one input. "
                    + "Add -0 if you mean that, or pipe the lines in."
            );
        return source.Values.Select(ByteText.From);
    }

    private static IEnumerable<string[]> Combine(IEnumerable<string[]> first, IEnumerable<string[]> second)
    {
        using StoredRows repeated = new(second);
        bool hasAny = false;
        foreach (string[] row in repeated.Count > 0 ? first : [])
        {
            hasAny = true;
            foreach (string[] other in repeated)
                yield return Join(row, other);
        }

        if (!hasAny)
            WarnOfEmptySource();
    }

    private static IEnumerable<string[]> SideBySide(List<IEnumerable<string[]>> groups)
    {
        List<StoredRows> all = [];
        try
        {
            all.AddRange(groups.Select(static g => new StoredRows(g)));
            if (all.Exists(static rows => rows.Count == 0))
            {
                WarnOfEmptySource();
                yield break;
            }

            int longest = all.Max(static rows => rows.Count);
            IEnumerable<string[]> Repeated(StoredRows rows) =>
                Enumerable.Repeat(rows, longest).SelectMany(static r => r).Take(longest);
            foreach (string[] row in all.Select(Repeated).Aggregate(static (a, b) => a.Zip(b, Join)))
                yield return row;
        }
        finally
        {
            all.ForEach(static rows => rows.Dispose());
        }
    }

    // GNU parallel takes an empty value instead, which turns `rm -r {1}/{2}` into `rm -r {1}/`.
    private static void WarnOfEmptySource() =>
        Output.Warn("a source of inputs is empty, so there is no combination to run.");

    private sealed record Source(string? File, string[] Values, bool IsLinked);
}
