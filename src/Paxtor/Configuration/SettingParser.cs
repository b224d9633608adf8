using System.Globalization;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>The spellings of switches, choices, numbers and times.</summary>
internal static class SettingParser
{
    /// <summary>Returns the value, or null if the text is not one of this type.</summary>
    public static object? Parse(string text, Type type)
    {
        if (type.IsEnum)
            return Enum.TryParse(type, text, ignoreCase: true, out object? member) ? member : null;
        if (type == typeof(bool))
            return bool.TryParse(text, out bool flag) ? flag : null;
        if (type == typeof(TimeSpan))
            return ParseTime(text);
        if (type == typeof(long))
            return long.TryParse(text, CultureInfo.InvariantCulture, out long large) ? large : null;
        if (type == typeof(int))
            return int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;
        throw new NotSupportedException($"A setting cannot have the type {type}.");
    }

    /// <summary>Says what <see cref="Parse"/> expects, for an error.</summary>
    public static string Describe(Type type)
    {
        if (type.IsEnum)
            return string.Join(" or ", Enum.GetNames(type));
        if (type == typeof(bool))
            return "true or false";
        if (type == typeof(TimeSpan))
            return "a time with a unit, such as 30s, 500ms or 1m30s, or as 00:00:30";
        if (type == typeof(int))
            return "a whole number up to 2147483647, without a unit or separators";
        return "a whole number, without a unit or separators";
    }

    private static TimeSpan? ParseTime(string text) =>
        TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out TimeSpan time) ? time : DurationText.Read(text);
}
