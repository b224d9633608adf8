using System.Buffers;
using System.Runtime.CompilerServices;
using NodaTime;
using NodaTime.TimeZones;

namespace Paxtor.State;

/// <summary>The time zone of a cron expression, found by its IANA or Windows id on any machine.</summary>
/// <remarks>
/// The machine's rules come first, because they are updated with it. Chiseled and Alpine images have none, and without
/// ICU .NET does not translate between the two kinds of id. Only then is Noda Time loaded, which embeds both.
/// </remarks>
/// <param name="id">The id to store.</param>
/// <param name="offsetAt">Returns the offset at a time in UTC.</param>
internal sealed class CronZone(string id, Func<DateTime, TimeSpan> offsetAt)
{
    private const int MaxLength = 100;
    private static readonly SearchValues<char> IdCharacters = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/_+-. ()"
    );

    /// <summary>The id to store. A Windows id that this machine lacks becomes the IANA id.</summary>
    public string Id => id;

    /// <summary>Returns the offset at a time in UTC.</summary>
    public TimeSpan GetUtcOffset(DateTime utc) => offsetAt(utc);

    /// <summary>Returns null if no such zone is known.</summary>
    public static CronZone? Find(string id)
    {
        // The id becomes the path of a file, and a stored one is not trusted.
        if (
            id.Length > MaxLength
            || id.AsSpan().ContainsAnyExcept(IdCharacters)
            || id is ['/', ..]
            || id.Contains("..")
        )
            return null;
        return OfSystem(id) ?? (Embedded.IanaId(id) is { } iana ? OfSystem(iana) ?? Embedded.Zone(iana) : null);
    }

    /// <summary>Whether two ids name the same zone, as <c>Europe/Berlin</c> and its Windows id do.</summary>
    public static bool AreSame(string first, string second) =>
        first == second || Embedded.CanonicalId(first) == Embedded.CanonicalId(second);

    private static CronZone? OfSystem(string id) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(id, out TimeZoneInfo? zone) ? new(zone.Id, zone.GetUtcOffset) : null;

    /// <summary>The database of Noda Time. Its methods are not inlined, since that would load the assembly.</summary>
    internal static class Embedded
    {
        private static readonly Lazy<Dictionary<string, string>> IanaIds = new(ReadIds);

        [MethodImpl(MethodImplOptions.NoInlining)]
        public static string? IanaId(string id) => IanaIds.Value.GetValueOrDefault(id);

        [MethodImpl(MethodImplOptions.NoInlining)]
        public static string CanonicalId(string id) =>
            IanaId(id) is { } iana ? TzdbDateTimeZoneSource.Default.CanonicalIdMap[iana] : id;

        [MethodImpl(MethodImplOptions.NoInlining)]
        public static CronZone Zone(string ianaId)
        {
            DateTimeZone zone = DateTimeZoneProviders.Tzdb[ianaId];
            return new CronZone(ianaId, utc => zone.GetUtcOffset(Instant.FromDateTimeUtc(utc)).ToTimeSpan());
        }

        private static Dictionary<string, string> ReadIds()
        {
            TzdbDateTimeZoneSource source = TzdbDateTimeZoneSource.Default;
            Dictionary<string, string> ids = new(source.WindowsToTzdbIds, StringComparer.OrdinalIgnoreCase);
            foreach (string iana in source.CanonicalIdMap.Keys)
                ids[iana] = iana;
            return ids;
        }
    }
}
