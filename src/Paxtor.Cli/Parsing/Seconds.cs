using System.CommandLine.Parsing;
using System.Globalization;
using Paxtor.Foundation.Text;

namespace Paxtor.Cli.Parsing;

/// <summary>Reads the options that take a number of seconds.</summary>
internal static class Seconds
{
    /// <summary>Parses the value of an option that is a number of seconds.</summary>
    public static double? Parse(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        double? seconds = ParseNumber(text);
        if (seconds is null)
            result.AddError(
                $"{((OptionResult)result.Parent!).Option.Name} is '{text}'; expected seconds, such as 2.5."
                    + TypedText.Hint(text)
            );
        return seconds;
    }

    /// <summary>Takes no thousands separators: the parser's own conversion would read 0,5 as 5.</summary>
    public static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : null;

    /// <summary>Returns a time that was given in seconds.</summary>
    /// <exception cref="PaxtorConfigurationException">The time is negative, or longer than a year.</exception>
    public static TimeSpan ToTime(string option, double seconds)
    {
        if (!(seconds >= 0) || seconds > TimeSpan.FromDays(365).TotalSeconds)
            throw new PaxtorConfigurationException(
                $"{option} is {seconds.ToString(CultureInfo.InvariantCulture)}; expected seconds, from 0 to one year."
            );
        return TimeSpan.FromSeconds(seconds);
    }
}
