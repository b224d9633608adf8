using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;

namespace LastRelease;

/// <summary>An error or warning in released code.</summary>
/// <param name="Subject">The name at which the compiler points, or the id of a rule of Paxtor's analyzers.</param>
/// <param name="Message">The compiler's message, with its location.</param>
internal sealed partial record Failure(string Subject, string Message)
{
    public static Failure OfCSharp(Diagnostic problem)
    {
        if (problem.Id.StartsWith("PAX", StringComparison.Ordinal))
            return new Failure(problem.Id, problem.ToString());
        string code = problem.Location.SourceTree?.GetText().ToString(problem.Location.SourceSpan) ?? "";
        return new Failure(SubjectOf(code), problem.ToString());
    }

    /// <param name="message">A line of the compiler's output.</param>
    /// <param name="read">Returns the text of the file that the line names.</param>
    public static Failure OfFSharp(string message, Func<string, string> read)
    {
        Match place = Place().Match(message);
        if (!place.Success)
            return new Failure("", message);
        string line = read(place.Groups["path"].Value).Split('\n')[Number("line") - 1];
        return new Failure(SubjectOf(line[Math.Min(Number("column") - 1, line.Length)..]), message);

        int Number(string group) => int.Parse(place.Groups[group].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the last part of the first name in some code: <c>Add</c> for <c>list.Add(x)</c>.</summary>
    public static string SubjectOf(string code) => DottedName().Match(code).Value.Split('.')[^1];

    public override string ToString() => $"{Message} [`{Subject}`]";

    [GeneratedRegex(@"^(?<path>[^(]+)\((?<line>\d+),(?<column>\d+)\): ")]
    private static partial Regex Place();

    [GeneratedRegex(@"\w+(\.\w+)*")]
    private static partial Regex DottedName();
}
