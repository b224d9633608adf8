using System.Globalization;

namespace Paxtor.Pool.Workers;

/// <summary>The time zone of a process, which <c>DateTime.Now</c> and <c>ToLocalTime</c> use.</summary>
/// <param name="Id">Its IANA name, if it has one.</param>
/// <param name="Offsets">
/// Its UTC offsets in a winter and a summer, by which a zone is recognized if its name is missing or wrong.
/// </param>
internal sealed record LocalTimeZone(string Id, string Offsets)
{
    public const string Variable = "TZ";

    /// <summary>In the past, so that all versions of the time zone database agree.</summary>
    private static readonly DateTime Winter = new(2020, 1, 15, 0, 0, 0, DateTimeKind.Utc);

    public static LocalTimeZone OfThisProcess() => Of(TimeZoneInfo.Local);

    /// <summary>Makes it the zone of this process, and of the programs that it starts.</summary>
    /// <exception cref="PoolException">This host lacks it.</exception>
    public void Adopt()
    {
        if (OfThisProcess() == this)
            return;
        // A zone from a copied /etc/localtime may have no name.
        if (TimeZoneInfo.TryFindSystemTimeZoneById(Id, out TimeZoneInfo? named) && Of(named).Offsets == Offsets)
        {
            Environment.SetEnvironmentVariable(Variable, Id);
            TimeZoneInfo.ClearCachedData();
        }

        if (OfThisProcess().Offsets != Offsets)
            throw new PoolException(
                $"This host lacks the master's time zone, {Id}. Install the package tzdata there, or set the variable "
                    + $"{Variable} in PoolOptions.Environment to the name of a zone, such as UTC or Europe/Berlin."
            );
    }

    private static LocalTimeZone Of(TimeZoneInfo zone) =>
        new(
            !zone.HasIanaId && TimeZoneInfo.TryConvertWindowsIdToIanaId(zone.Id, out string? iana) ? iana : zone.Id,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{zone.GetUtcOffset(Winter)} {zone.GetUtcOffset(Winter.AddMonths(6))}"
            )
        );
}
