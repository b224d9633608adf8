using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// Describes a reminder that an actor has set. It is serializable, so a call or web API can return it.
/// </summary>
/// <param name="Name">The reminder's name.</param>
/// <param name="Schedule">
/// Its schedule. One that was set with <c>Schedule.In</c> is reported as <c>Schedule.At</c>.
/// </param>
/// <param name="Due">Its next due time. It is in the past while the reminder is being handled, late or failing.</param>
public sealed record ReminderInfo(
    string Name,
    [property: JsonConverter(typeof(ScheduleJsonConverter))] Schedule Schedule,
    DateTimeOffset Due
);
