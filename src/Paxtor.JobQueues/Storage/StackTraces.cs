using System.Text;

namespace Paxtor.JobQueues;

/// <summary>Shortens stack traces to the frames that most likely belong to the application.</summary>
internal static class StackTraces
{
    /// <summary>Stands for frames that are left out.</summary>
    private const string Gap = "\n   …";

    private static readonly string[] Frameworks = ["System", "Microsoft", "Npgsql", "Paxtor"];

    /// <summary>Returns the traces with a line break before each frame, and within a total length.</summary>
    /// <param name="traces">The traces of an exception and its causes, the innermost first.</param>
    /// <param name="totalChars">The limit.</param>
    public static string[] Shorten(string?[] traces, int totalChars)
    {
        Frame[][] frames = [.. traces.Select(ReadFrames)];
        int room = totalChars - (traces.Length * Gap.Length);
        foreach (Frame frame in ByImportance([.. frames.SelectMany(static trace => trace)]))
        {
            int chars = frame.Line.Length + Gap.Length;
            frame.IsKept = chars <= room;
            if (frame.IsKept)
                room -= chars;
        }

        return [.. frames.Select(Write)];
    }

    /// <summary>
    /// The outermost frame outside the frameworks is the handler's, so frames with its root namespace come first. Other
    /// code of the application has line numbers, which most packages lack, and lies further out than the libraries that
    /// it calls. What room is left goes to the frameworks' frames that are nearest to the throw.
    /// </summary>
    private static IEnumerable<Frame> ByImportance(Frame[] frames)
    {
        Frame[] candidates = [.. frames.Where(static frame => !frame.IsFramework)];
        string? application = candidates.LastOrDefault()?.Root;
        IEnumerable<Frame> others = candidates.Where(frame => frame.Root != application).Reverse();
        return
        [
            .. candidates.Where(frame => frame.Root == application),
            .. others.OrderByDescending(static frame => frame.HasLineNumber),
            .. frames.Where(static frame => frame.IsFramework).OrderByDescending(static frame => frame.HasLineNumber),
        ];
    }

    /// <summary>Omits parameters, and the repetitions that recursion and rethrowing cause.</summary>
    private static Frame[] ReadFrames(string? trace) =>
        [
            .. (trace ?? "")
                .Split('\n', StringSplitOptions.TrimEntries)
                .Where(static line => line.StartsWith("at ", StringComparison.Ordinal))
                .Select(static line => WithoutParameters(line["at ".Length..]))
                .Distinct(StringComparer.Ordinal)
                .Select(static method => new Frame(method)),
        ];

    private static string WithoutParameters(string method)
    {
        int open = method.IndexOf('(', StringComparison.Ordinal);
        int close = open < 0 ? -1 : method.IndexOf(')', open);
        return close < 0 ? method : method[..open] + method[(close + 1)..];
    }

    private static string Write(Frame[] frames)
    {
        StringBuilder text = new();
        for (int i = 0; i < frames.Length; i++)
        {
            if (frames[i].IsKept)
                text.Append(frames[i].Line);
            else if (i == 0 || frames[i - 1].IsKept)
                text.Append(Gap);
        }

        return text.ToString();
    }

    private sealed class Frame(string method)
    {
        public string Line { get; } = $"\n   at {method}";

        public bool HasLineNumber => method.Contains(":line ", StringComparison.Ordinal);

        /// <summary>The first part of its namespace.</summary>
        public string Root { get; } = method.Split('.', 2)[0];

        public bool IsFramework => Frameworks.Contains(Root, StringComparer.Ordinal);

        public bool IsKept { get; set; }
    }
}
