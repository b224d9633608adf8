using System.Globalization;

namespace Paxtor.Pool.Workers;

/// <summary>The time zone of a process, which <c>DateTime.Now</c> and <c>ToLocalTime</c> use.</summary>
/// <param name="Id">Its IANA name, if it has one.</param>
/// <param name="Offsets">
/// Its UTC offsets in a winter and a summer. A host that lacks a zone uses UTC without an error, which they reveal.
/// </param>
internal sealed record LocalTimeZone(string Id, string Offsets)
{
    public const string Variable = "TZ";

    /// <summary>In the past, so that all versions of the time zone database agree.</summary>
    private static readonly DateTime Winter = new(2020, 1, 15, 0, 0, 0, DateTimeKind.Utc);

    public static LocalTimeZone OfThisProcess()
    {
        TimeZoneInfo zone = TimeZoneInfo.Local;
        string id =
            !zone.HasIanaId && TimeZoneInfo.TryConvertWindowsIdToIanaId(zone.Id, out string? iana) ? iana : zone.Id;
        return new(
            id,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{zone.GetUtcOffset(Winter)} {zone.GetUtcOffset(Winter.AddMonths(6))}"
            )
        );
    }

    /// <summary>Makes it the zone of this process, and of the programs that it starts.</summary>
    /// <exception cref="PoolException">This host lacks it.</exception>
    public void Adopt()
    {
        if (OfThisProcess() == this)
            return;
        Environment.SetEnvironmentVariable(Variable, Id);
        TimeZoneInfo.ClearCachedData();
        if (OfThisProcess().Offsets != Offsets)
            throw new PoolException(
                $"This host lacks the master's time zone, {Id}. Install the package tzdata there, or choose a zone for "
                    + $"the workers with the variable {Variable} in PoolOptions.Environment."
            );
    }
}
