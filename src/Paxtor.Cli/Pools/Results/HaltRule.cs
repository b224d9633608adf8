using System.Globalization;
using System.Text.RegularExpressions;

namespace Paxtor.Cli.Pools;

/// <summary>Says when a map ends early, as with GNU parallel: <c>now,fail=1</c>.</summary>
/// <param name="Now">Whether running commands are ended. Otherwise only no more begin.</param>
/// <param name="Counted">The commands that count: <c>fail</c>, <c>success</c> or <c>done</c>.</param>
/// <param name="Limit">Their number, or their share of all inputs.</param>
/// <param name="IsShare">Whether the limit is a share.</param>
internal sealed partial record HaltRule(bool Now, string Counted, double Limit, bool IsShare)
{
    /// <summary>Whether a map that it ends has succeeded, whatever else has failed.</summary>
    public bool IsGoal => Counted == "success";

    /// <summary>Reads a rule. Null for <c>never</c>.</summary>
    /// <exception cref="PaxtorConfigurationException">It cannot be read.</exception>
    public static HaltRule? Parse(string text)
    {
        if (text is "never" or "0")
            return null;
        string rule = text switch
        {
            "1" => "soon,fail=1",
            "2" => "now,fail=1",
            "-1" => "soon,success=1",
            "-2" => "now,success=1",
            _ => text,
        };
        if (Format().Match(rule) is not { Success: true } match)
            throw new PaxtorConfigurationException(
                $"--halt is '{text}'; expected 'now' or 'soon', a condition and a count, such as now,fail=1 or "
                    + "soon,success=3 or soon,fail=10%."
            );
        double limit = double.Parse(match.Groups["limit"].Value, CultureInfo.InvariantCulture);
        bool isShare = match.Groups["share"].Success;
        return new HaltRule(match.Groups["when"].Value == "now", match.Groups["what"].Value, limit, isShare);
    }

    /// <summary>Whether it is time to end.</summary>
    /// <param name="ended">The number of commands that have ended.</param>
    /// <param name="failed">The number of those that failed.</param>
    /// <param name="total">The number of all inputs. Null if it is not known yet.</param>
    public bool IsMet(int ended, int failed, int? total)
    {
        int counted = Counted switch
        {
            "fail" => failed,
            "success" => ended - failed,
            _ => ended,
        };
        return IsShare ? counted * 100.0 >= Limit * total : counted >= Limit;
    }

    [GeneratedRegex(
        @"\A(?<when>now|soon),(?<what>fail|success|done)=(?=.*[1-9])(?<limit>[0-9]{1,9}(\.[0-9]{1,9}(?=%))?)(?<share>%)?\z"
    )]
    private static partial Regex Format();
}
