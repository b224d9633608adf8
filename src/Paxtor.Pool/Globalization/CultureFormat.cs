using System.Globalization;
using Paxtor.Foundation.Wire;

namespace Paxtor.Pool.Globalization;

/// <summary>
/// Describes cultures for another process, as a <see cref="CultureProto"/>. A basic setting is written if it differs
/// from the invariant culture, so that another version of ICU cannot change a number. The others would make every job a
/// kilobyte longer, and are written only if the program has customized them.
/// </summary>
internal static class CultureFormat
{
    /// <summary>The maximum length of a description.</summary>
    public const int BytesMax = 16 * 1024;

    /// <summary>
    /// Whether this process runs without ICU, whichever switch or variable has caused it. Then texts are compared by
    /// their code points.
    /// </summary>
    public static bool IsInvariantMode { get; } = CultureInfo.InvariantCulture.CompareInfo.Compare("a", "B") > 0;

    /// <param name="culture">The culture.</param>
    /// <param name="language">The name of the UI culture.</param>
    /// <exception cref="JobCaptureException">The description is too long.</exception>
    public static byte[] Write(CultureInfo culture, string language)
    {
        ProtoWriter writer = new(256);
        // Only the name of the sort order tells de-DE_phoneb from de-DE.
        string name = culture.CompareInfo.Name.StartsWith(culture.Name + "_", StringComparison.Ordinal)
            ? culture.CompareInfo.Name
            : culture.Name;
        CultureInfo? stock = Create(name);
        writer.StringAlways(CultureProto.NameField, stock is null ? "" : name);
        writer.String(CultureProto.LanguageField, Create(language) is null ? "" : language);
        bool hasData = stock is not null && !IsInvariantMode;
        writer.Bool(CultureProto.LacksDataField, !hasData);
        if (!ReferenceEquals(culture, CultureInfo.InvariantCulture))
        {
            if (hasData)
                CultureSetting.Calendar.Change(stock!, CultureSetting.Calendar.Get(culture));
            WriteDifferences(writer, CultureSetting.Basic, culture, CultureInfo.InvariantCulture);
            WriteDifferences(writer, CultureSetting.Further, culture, hasData ? stock! : CultureInfo.InvariantCulture);
        }

        return writer.Length <= BytesMax
            ? writer.Written.ToArray()
            : throw new JobCaptureException(
                $"The customized formats of the current culture take {writer.Length} bytes, but at most {BytesMax} "
                    + "can be sent with a job. Shorten them, or set another CultureInfo.CurrentCulture for the call."
            );
    }

    /// <summary>Creates read-only cultures from a description.</summary>
    /// <param name="bytes">The description.</param>
    /// <param name="node">The name of this member, for the error.</param>
    /// <exception cref="JobCodeException">A customized format is invalid here.</exception>
    /// <exception cref="WireFormatException">The description is malformed.</exception>
    public static Cultures Read(ReadOnlySpan<byte> bytes, string node)
    {
        Dictionary<int, string> texts = [];
        bool hasData = true;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            if (field == CultureProto.LacksDataField)
                hasData = !reader.Bool();
            else if (reader.WireType == 2)
                texts[field] = reader.String();
            else
                reader.Skip();
        }

        string name = texts.Remove(CultureProto.NameField, out string? first) ? first : "";
        string language = texts.Remove(CultureProto.LanguageField, out string? second) ? second : "";
        // With its basic settings, the invariant culture reads and writes like an English one.
        if (IsInvariantMode && hasData)
            (name, language) = (IsEnglish(name) ? "" : name, IsEnglish(language) ? "" : language);
        // Without ICU, a culture of any name may be created, and silently behaves like the invariant one.
        CultureInfo? formats = name.Length > 0 && hasData && IsInvariantMode ? null : Create(name);
        CultureInfo? resources = language.Length == 0 ? CultureInfo.InvariantCulture : Create(language);
        // The invariant culture has only the Gregorian calendar.
        if (formats is null)
            texts.Remove(CultureSetting.Calendar.Field);
        return new Cultures(
            name.Length == 0 && texts.Count == 0
                ? CultureInfo.InvariantCulture
                : Customize(formats ?? new CultureInfo(""), texts, hasData, node),
            CultureInfo.ReadOnly(resources ?? CultureInfo.InvariantCulture)
        )
        {
            IsImitated = formats is null || resources is null,
        };
    }

    private static bool IsEnglish(string name) => name == "en" || name.StartsWith("en-", StringComparison.Ordinal);

    private static void WriteDifferences(
        ProtoWriter writer,
        CultureSetting[] settings,
        CultureInfo culture,
        CultureInfo usual
    )
    {
        foreach (CultureSetting setting in settings)
        {
            string value = setting.Get(culture);
            if (value != setting.Get(usual))
                writer.StringAlways(setting.Field, value);
        }
    }

    private static CultureInfo Customize(CultureInfo culture, Dictionary<int, string> texts, bool hasData, string node)
    {
        try
        {
            foreach (CultureSetting setting in CultureSetting.Basic)
                setting.Change(culture, ValueOf(setting));
            foreach (CultureSetting setting in CultureSetting.Further)
            {
                if (!hasData || texts.ContainsKey(setting.Field))
                    setting.Change(culture, ValueOf(setting));
            }
        }
        catch (Exception e) when (e is ArgumentException or FormatException or OverflowException)
        {
            throw new JobCodeException(
                $"{node} cannot apply the formats of the caller's culture '{culture.Name}': {e.Message} Set another "
                    + "CultureInfo.CurrentCulture for the call.",
                e
            );
        }

        return CultureInfo.ReadOnly(culture);

        string ValueOf(CultureSetting setting) =>
            texts.GetValueOrDefault(setting.Field) ?? setting.Get(CultureInfo.InvariantCulture);
    }

    /// <summary>Returns null if this process has no such culture.</summary>
    private static CultureInfo? Create(string name)
    {
        try
        {
            return new CultureInfo(name, useUserOverride: false);
        }
        catch (CultureNotFoundException)
        {
            return null;
        }
    }
}
