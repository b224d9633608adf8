using System.Buffers;
using System.Globalization;
using System.Text;

namespace Paxtor.Foundation.Text;

/// <summary>
/// Prepares text for terminals and logs. Characters that are invisible, or that change how others are shown, become
/// <c>\u</c> and four hexadecimal digits. JSON and the text of a key read that as the same character.
/// </summary>
/// <remarks>
/// The result depends on the Unicode version of .NET, so it must never be stored, hashed or compared.
/// </remarks>
internal static class VisibleText
{
    private const int NonJoiner = 0x200C;
    private const int Joiner = 0x200D;
    private const int AsText = 0xFE0E;
    private const int AsEmoji = 0xFE0F;
    private const int Keycap = 0x20E3;

    /// <summary>England, Scotland and Wales: the only emoji with tag characters.</summary>
    private static readonly string[] Flags = [Flag("gbeng"), Flag("gbsct"), Flag("gbwls")];

    /// <summary>Escapes a text that must stay on one line.</summary>
    public static string Line(string text) => Escape(text, keepsLayout: false);

    /// <summary>Escapes a text, but keeps its line breaks and tabs.</summary>
    public static string Lines(string text) => Escape(text, keepsLayout: true);

    /// <summary>Whether a character is invisible on its own, or looks like a space and is none.</summary>
    public static bool IsHidden(Rune rune) =>
        Rune.GetUnicodeCategory(rune) switch
        {
            UnicodeCategory.Control
            or UnicodeCategory.Format
            or UnicodeCategory.LineSeparator
            or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.PrivateUse
            or UnicodeCategory.OtherNotAssigned => true,
            UnicodeCategory.SpaceSeparator => rune.Value != ' ',
            // Unicode counts these as letters, marks and symbols: fillers, variation selectors, and blanks.
            _ => rune.Value
                is 0x034F
                    or 0x115F
                    or 0x1160
                    or 0x17B4
                    or 0x17B5
                    or (>= 0x180B and <= 0x180F)
                    or 0x2800
                    or 0x3164
                    or (>= 0xFE00 and <= 0xFE0F)
                    or 0xFFA0
                    or 0xFFFC
                    or 0x1D159
                    or (>= 0xE0100 and <= 0xE01EF),
        };

    private static string Escape(string text, bool keepsLayout)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            return text;
        StringBuilder? shown = null;
        Rune previous = default;
        for (ReadOnlySpan<char> rest = text; !rest.IsEmpty; )
        {
            bool isWhole = Rune.DecodeFromUtf16(rest, out Rune rune, out int length) == OperationStatus.Done;
            if (!rune.IsBmp)
                length = Math.Max(length, FlagLength(rest));
            bool isKept =
                (isWhole && (!IsHidden(rune) || Shapes(previous, rune, rest[length..])))
                || (keepsLayout && rest is ['\n' or '\t', ..] or ['\r', '\n', ..]);
            if (isKept)
            {
                shown?.Append(rest[..length]);
            }
            else
            {
                shown ??= new StringBuilder().Append(text, 0, text.Length - rest.Length);
                foreach (char c in rest[..length])
                    shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
            }

            previous = isKept ? rune : default;
            rest = rest[length..];
        }

        return shown?.ToString() ?? text;
    }

    /// <summary>
    /// Whether an invisible character is part of an emoji, or of a word in Persian or an Indic script.
    /// </summary>
    private static bool Shapes(Rune previous, Rune rune, ReadOnlySpan<char> after)
    {
        Rune.DecodeFromUtf16(after, out Rune next, out _);
        return rune.Value switch
        {
            AsText or AsEmoji => IsEmoji(previous)
                || (next.Value == Keycap && previous.Value is '#' or '*' or (>= '0' and <= '9')),
            Joiner when IsEmoji(next) => IsEmoji(previous) || previous.Value == AsEmoji,
            Joiner or NonJoiner => Joins(previous) && Joins(next),
            _ => false,
        };
    }

    private static bool IsEmoji(Rune rune) =>
        rune.Value is 0xA9 or 0xAE or 0x2139
        || (rune.Value is (>= 0x203C and <= 0x3299) or (>= 0x1F000 and <= 0x1FAFF) && IsSign(rune) && !IsHidden(rune));

    private static bool IsSign(Rune rune) => Rune.IsSymbol(rune) || Rune.IsPunctuation(rune);

    /// <summary>Whether it is a letter or a mark of the scripts from Arabic to Sinhala.</summary>
    private static bool Joins(Rune rune) =>
        rune.Value is >= 0x0620 and <= 0x0DFF && !Rune.IsDigit(rune) && !IsSign(rune) && !IsHidden(rune);

    private static int FlagLength(ReadOnlySpan<char> text)
    {
        foreach (string flag in Flags)
        {
            if (text.StartsWith(flag, StringComparison.Ordinal))
                return flag.Length;
        }

        return 0;
    }

    private static string Flag(string region) =>
        $"\U0001F3F4{string.Concat(region.Select(static c => char.ConvertFromUtf32(0xE0000 + c)))}\U000E007F";
}
