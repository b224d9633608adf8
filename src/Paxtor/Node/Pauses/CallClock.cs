namespace Paxtor.Node;

/// <summary>The timestamps for timeouts of calls. They stand still while another node is paused. Thread-safe.</summary>
/// <param name="time">The clock of the node.</param>
internal sealed class CallClock(TimeProvider time) : TimeProvider
{
    private readonly Lock gate = new();
    private long leftOut;
    private long? heldAt;

    public override long TimestampFrequency => time.TimestampFrequency;

    public override long GetTimestamp()
    {
        lock (gate)
            return (heldAt ?? time.GetTimestamp()) - leftOut;
    }

    /// <summary>Stops the clock, or lets it go on.</summary>
    public void Hold(bool isHeld)
    {
        lock (gate)
        {
            long now = time.GetTimestamp();
            leftOut += now - (heldAt ?? now);
            heldAt = isHeld ? now : null;
        }
    }
}
