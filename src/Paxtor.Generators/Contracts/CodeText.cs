using System.Collections.Generic;
using System.Linq;

namespace Paxtor.Generators;

/// <summary>Fills the templates of generated code.</summary>
internal static class CodeText
{
    /// <summary>Joins parts for a hole that stands alone on its line, at a depth of indentation.</summary>
    public static string Lines(int depth, IEnumerable<string> parts, string separator = "\n") =>
        string.Join(
            "\n",
            Split(string.Join(separator, parts))
                .Select((line, i) => i == 0 || line.Length == 0 ? line : new string(' ', 4 * depth) + line)
        );

    /// <summary>Removes the lines of empty holes, which consist of their indentation.</summary>
    public static string Finish(string code) =>
        string.Join("\n", Split(code).Where(static line => line.Length == 0 || line.Trim().Length > 0)) + "\n";

    // A template has the line breaks of the checkout.
    private static string[] Split(string code) => code.Replace("\r", "").Split('\n');
}
