using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>A reminder that an actor has set. It can be the result of a call or of a web API.</summary>
/// <param name="Name">The name that the actor has given it.</param>
/// <param name="Schedule">Its schedule. One that was set with <c>Schedule.In</c> has become <c>Schedule.At</c>.</param>
/// <param name="Due">Its next due time. It is in the past while the reminder is being handled, late or failing.</param>
public sealed record ReminderInfo(
    string Name,
    [property: JsonConverter(typeof(ScheduleJsonConverter))] Schedule Schedule,
    DateTimeOffset Due
);
