using System.Globalization;

namespace Paxtor.Pool.Globalization;

/// <summary>A property of a culture that a program can customize, as text.</summary>
/// <param name="Field">Its number in <see cref="CultureFormat"/>.</param>
/// <param name="Get">Reads it.</param>
/// <param name="Set">Changes it.</param>
internal sealed record CultureSetting(int Field, Func<CultureInfo, string> Get, Action<CultureInfo, string> Set)
{
    private const char Between = '\0';

    /// <summary>The calendar. Setting it resets the patterns and the names.</summary>
    public static CultureSetting Calendar { get; } =
        new(
            4,
            c => Text(c.DateTimeFormat.Calendar),
            (c, v) =>
                c.DateTimeFormat.Calendar = Array.Find(c.OptionalCalendars, each => Text(each) == v)
                    ?? throw new ArgumentException($"The calendar {v} is not available for it.", nameof(v))
        );

    /// <summary>The short settings that decide how numbers, dates and times are parsed.</summary>
    public static CultureSetting[] Basic { get; } =
    [
        Calendar,
        Numbers(5, f => f.NumberDecimalSeparator, (f, v) => f.NumberDecimalSeparator = v),
        Numbers(6, f => f.NumberGroupSeparator, (f, v) => f.NumberGroupSeparator = v),
        Numbers(7, f => f.NegativeSign, (f, v) => f.NegativeSign = v),
        Numbers(8, f => f.PositiveSign, (f, v) => f.PositiveSign = v),
        Numbers(9, f => f.NaNSymbol, (f, v) => f.NaNSymbol = v),
        Numbers(10, f => f.PositiveInfinitySymbol, (f, v) => f.PositiveInfinitySymbol = v),
        Numbers(11, f => f.NegativeInfinitySymbol, (f, v) => f.NegativeInfinitySymbol = v),
        Numbers(12, f => f.CurrencySymbol, (f, v) => f.CurrencySymbol = v),
        Numbers(13, f => f.CurrencyDecimalSeparator, (f, v) => f.CurrencyDecimalSeparator = v),
        Numbers(14, f => f.CurrencyGroupSeparator, (f, v) => f.CurrencyGroupSeparator = v),
        Numbers(15, f => f.PercentSymbol, (f, v) => f.PercentSymbol = v),
        Numbers(16, f => f.PerMilleSymbol, (f, v) => f.PerMilleSymbol = v),
        Numbers(17, f => f.PercentDecimalSeparator, (f, v) => f.PercentDecimalSeparator = v),
        Numbers(18, f => f.PercentGroupSeparator, (f, v) => f.PercentGroupSeparator = v),
        Numbers(19, f => Text(f.NumberDecimalDigits), (f, v) => f.NumberDecimalDigits = Number(v)),
        Numbers(20, f => Text(f.NumberNegativePattern), (f, v) => f.NumberNegativePattern = Number(v)),
        Numbers(21, f => Text(f.CurrencyDecimalDigits), (f, v) => f.CurrencyDecimalDigits = Number(v)),
        Numbers(22, f => Text(f.CurrencyPositivePattern), (f, v) => f.CurrencyPositivePattern = Number(v)),
        Numbers(23, f => Text(f.CurrencyNegativePattern), (f, v) => f.CurrencyNegativePattern = Number(v)),
        Numbers(24, f => Text(f.PercentDecimalDigits), (f, v) => f.PercentDecimalDigits = Number(v)),
        Numbers(25, f => Text(f.PercentPositivePattern), (f, v) => f.PercentPositivePattern = Number(v)),
        Numbers(26, f => Text(f.PercentNegativePattern), (f, v) => f.PercentNegativePattern = Number(v)),
        Numbers(27, f => Text(f.NumberGroupSizes), (f, v) => f.NumberGroupSizes = Sizes(v)),
        Numbers(28, f => Text(f.CurrencyGroupSizes), (f, v) => f.CurrencyGroupSizes = Sizes(v)),
        Numbers(29, f => Text(f.PercentGroupSizes), (f, v) => f.PercentGroupSizes = Sizes(v)),
        new(30, c => c.TextInfo.ListSeparator, (c, v) => c.TextInfo.ListSeparator = v),
        Dates(31, f => f.DateSeparator, (f, v) => f.DateSeparator = v),
        Dates(32, f => f.TimeSeparator, (f, v) => f.TimeSeparator = v),
        Dates(33, f => f.AMDesignator, (f, v) => f.AMDesignator = v),
        Dates(34, f => f.PMDesignator, (f, v) => f.PMDesignator = v),
        Dates(35, f => f.ShortDatePattern, (f, v) => f.ShortDatePattern = v),
        Dates(36, f => f.ShortTimePattern, (f, v) => f.ShortTimePattern = v),
        Dates(37, f => f.LongTimePattern, (f, v) => f.LongTimePattern = v),
    ];

    /// <summary>The others, mostly names of days and months. They are set after the basic ones.</summary>
    public static CultureSetting[] Further { get; } =
    [
        Dates(50, f => f.LongDatePattern, (f, v) => f.LongDatePattern = v),
        Dates(51, f => f.FullDateTimePattern, (f, v) => f.FullDateTimePattern = v),
        Dates(52, f => f.MonthDayPattern, (f, v) => f.MonthDayPattern = v),
        Dates(53, f => f.YearMonthPattern, (f, v) => f.YearMonthPattern = v),
        Dates(54, f => Text(f.DayNames), (f, v) => f.DayNames = v.Split(Between)),
        Dates(55, f => Text(f.AbbreviatedDayNames), (f, v) => f.AbbreviatedDayNames = v.Split(Between)),
        Dates(56, f => Text(f.ShortestDayNames), (f, v) => f.ShortestDayNames = v.Split(Between)),
        Dates(57, f => Text(f.MonthNames), (f, v) => f.MonthNames = v.Split(Between)),
        Dates(58, f => Text(f.AbbreviatedMonthNames), (f, v) => f.AbbreviatedMonthNames = v.Split(Between)),
        Dates(59, f => Text(f.MonthGenitiveNames), (f, v) => f.MonthGenitiveNames = v.Split(Between)),
        Dates(
            60,
            f => Text(f.AbbreviatedMonthGenitiveNames),
            (f, v) => f.AbbreviatedMonthGenitiveNames = v.Split(Between)
        ),
        Dates(61, f => Text((int)f.FirstDayOfWeek), (f, v) => f.FirstDayOfWeek = (DayOfWeek)Number(v)),
        Dates(62, f => Text((int)f.CalendarWeekRule), (f, v) => f.CalendarWeekRule = (CalendarWeekRule)Number(v)),
        Dates(63, f => Text(f.Calendar.TwoDigitYearMax), (f, v) => f.Calendar.TwoDigitYearMax = Number(v)),
        Numbers(64, f => Text(f.NativeDigits), (f, v) => f.NativeDigits = v.Split(Between)),
        Numbers(65, f => Text((int)f.DigitSubstitution), (f, v) => f.DigitSubstitution = (DigitShapes)Number(v)),
    ];

    /// <summary>Sets it if it differs, because setting a pattern also changes those that derive from it.</summary>
    public void Change(CultureInfo culture, string value)
    {
        if (Get(culture) != value)
            Set(culture, value);
    }

    private static CultureSetting Numbers(
        int field,
        Func<NumberFormatInfo, string> get,
        Action<NumberFormatInfo, string> set
    ) => new(field, c => get(c.NumberFormat), (c, v) => set(c.NumberFormat, v));

    private static CultureSetting Dates(
        int field,
        Func<DateTimeFormatInfo, string> get,
        Action<DateTimeFormatInfo, string> set
    ) => new(field, c => get(c.DateTimeFormat), (c, v) => set(c.DateTimeFormat, v));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Text(int[] sizes) => Text(Array.ConvertAll(sizes, Text));

    private static string Text(string[] names) => string.Join(Between, names);

    private static string Text(Calendar calendar) =>
        calendar is GregorianCalendar gregorian ? gregorian.CalendarType.ToString() : calendar.GetType().Name;

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static int[] Sizes(string text) =>
        Array.ConvertAll(text.Split(Between, StringSplitOptions.RemoveEmptyEntries), Number);
}
