using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>A reminder that is due. A named process sets it by <see cref="ProcessContext.RemindAsync"/>.</summary>
/// <param name="Name">The name that the process has given it.</param>
/// <param name="Due">The time at which it was due. The latest one when several were missed.</param>
/// <remarks>
/// Equality, text and JSON cover only the name and the due time, so a handler can use them to recognize a repetition.
/// </remarks>
public sealed record Reminder(string Name, DateTimeOffset Due)
{
    /// <summary>
    /// The number of this attempt, from 1, counted across all nodes. Only exceptions of the handler count, so the same
    /// number is delivered again after a crash.
    /// </summary>
    [JsonIgnore]
    public int Attempt { get; init; } = 1;

    /// <summary>
    /// Whether this due time is given up if the handler throws. Always false without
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
