namespace Paxtor.Coordination;

/// <summary>The property of a key that a <see cref="Compare"/> compares. The numbers are etcd's.</summary>
public enum CompareTarget
{
    /// <summary>The number of puts since the key was created; 0 for a key that does not exist.</summary>
    Version = 0,

    /// <summary>The revision at which the key was created; 0 for a key that does not exist.</summary>
    CreateRevision = 1,

    /// <summary>The revision of the key's last change; 0 for a key that does not exist.</summary>
    ModRevision = 2,

    /// <summary>The value. The condition is false for a key that does not exist, with every operator.</summary>
    Value = 3,

    /// <summary>The lease; 0 for none and for a key that does not exist.</summary>
    Lease = 4,
}

/// <summary>The operator of a <see cref="Compare"/>. The numbers are etcd's.</summary>
public enum CompareOperator
{
    /// <summary>Equal.</summary>
    Equal = 0,

    /// <summary>Greater than the operand.</summary>
    Greater = 1,

    /// <summary>Less than the operand.</summary>
    Less = 2,

    /// <summary>Not equal.</summary>
    NotEqual = 3,
}

/// <summary>
/// A condition of a transaction. For a range, it must hold for every existing key in it. A range without keys counts as
/// one key that does not exist.
/// </summary>
public readonly record struct Compare
{
    private Compare(
        KeyRange range,
        CompareTarget target,
        CompareOperator @operator,
        long number,
        ReadOnlyMemory<byte> value
    )
    {
        Range = range;
        Target = target;
        Operator = @operator;
        Number = number;
        Value = value;
    }

    /// <summary>The keys.</summary>
    public KeyRange Range { get; }

    /// <summary>The property that is compared.</summary>
    public CompareTarget Target { get; }

    /// <summary>The operator.</summary>
    public CompareOperator Operator { get; }

    /// <summary>The operand, for every target but the value.</summary>
    public long Number { get; }

    /// <summary>The operand, if the target is the value.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>Compares a number of each key of a range.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="target">The property; not <see cref="CompareTarget.Value"/>.</param>
    /// <param name="operator">The operator.</param>
    /// <param name="operand">The operand.</param>
    public static Compare Of(KeyRange range, CompareTarget target, CompareOperator @operator, long operand)
    {
        if (target == CompareTarget.Value)
            throw new ArgumentException("Use OfValue to compare a value.", nameof(target));
        return new Compare(range, target, @operator, operand, default);
    }

    /// <summary>Compares the value of each key of a range.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="operator">The operator. Values are ordered like keys.</param>
    /// <param name="operand">The operand.</param>
    public static Compare OfValue(KeyRange range, CompareOperator @operator, ReadOnlyMemory<byte> operand) =>
        new(range, CompareTarget.Value, @operator, 0, operand);

    /// <summary>Holds if the last change of the key has this revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision; 0 means that the key does not exist.</param>
    public static Compare ModIs(StoreKey key, long revision) =>
        Of(KeyRange.Single(key), CompareTarget.ModRevision, CompareOperator.Equal, revision);

    /// <summary>Holds if the key was created at this revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision; 0 means that the key does not exist.</param>
    public static Compare CreateIs(StoreKey key, long revision) =>
        Of(KeyRange.Single(key), CompareTarget.CreateRevision, CompareOperator.Equal, revision);

    /// <summary>Holds if no key of a range exists.</summary>
    /// <param name="range">The keys.</param>
    public static Compare NoneIn(KeyRange range) => Of(range, CompareTarget.CreateRevision, CompareOperator.Equal, 0);
}
