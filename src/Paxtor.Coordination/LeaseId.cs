namespace Paxtor.Coordination;

/// <summary>Identifies a lease. The client chooses the id, so that a grant is safe to retry.</summary>
/// <param name="Value">A positive random number, or zero for no lease.</param>
internal readonly record struct LeaseId(long Value)
{
    /// <summary>No lease.</summary>
    public static LeaseId None => default;

    /// <summary>Whether this is <see cref="None"/>.</summary>
    public bool IsNone => Value == 0;

    /// <summary>Returns the id as 16 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x16");
}
