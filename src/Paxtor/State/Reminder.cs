using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// A due reminder, as passed to <see cref="IReminderHandler"/>. A virtual actor sets it with
/// <see cref="ProcessContext.RemindAsync"/>.
/// </summary>
/// <param name="Name">The reminder's name.</param>
/// <param name="Due">The due time, or the latest one if several were missed.</param>
/// <remarks>
/// Equality, <c>ToString</c> and JSON cover only the name and the due time, so a handler can use them to detect a
/// redelivery.
/// </remarks>
public sealed record Reminder(string Name, DateTimeOffset Due)
{
    /// <summary>
    /// The number of this attempt, from 1, counted across all nodes. Only exceptions from the handler count, so the
    /// same number is delivered again after a crash.
    /// </summary>
    [JsonIgnore]
    public int Attempt { get; init; } = 1;

    /// <summary>
    /// Whether this due time is abandoned if the handler throws. Always false without
    /// <see cref="NameOptions.MaxReminderRetries"/>.
    /// </summary>
    [JsonIgnore]
    public bool IsLastAttempt { get; init; }

    /// <inheritdoc/>
    public bool Equals(Reminder? other) => other is not null && Name == other.Name && Due == other.Due;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Due);

    /// <inheritdoc/>
    public override string ToString() => $"Reminder {{ Name = {Name}, Due = {Due} }}";
}
