namespace Paxtor.Coordination;

/// <summary>The property of a key that a <see cref="Compare"/> tests. The numeric values match etcd's.</summary>
internal enum CompareTarget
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

/// <summary>The operator of a <see cref="Compare"/>. The numeric values match etcd's.</summary>
internal enum CompareOperator
{
    /// <summary>Equal to the operand.</summary>
    Equal = 0,

    /// <summary>Greater than the operand.</summary>
    Greater = 1,

    /// <summary>Less than the operand.</summary>
    Less = 2,

    /// <summary>Not equal to the operand.</summary>
    NotEqual = 3,
}

/// <summary>A condition of a <see cref="Transaction"/>.</summary>
/// <remarks>
/// A condition on a range must hold for every key in it. An empty range is treated as a single key that does not exist.
/// </remarks>
internal readonly record struct Compare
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

    /// <summary>The keys to test.</summary>
    public KeyRange Range { get; }

    /// <summary>The property that is compared.</summary>
    public CompareTarget Target { get; }

    /// <summary>The operator.</summary>
    public CompareOperator Operator { get; }

    /// <summary>The operand for all targets except <see cref="CompareTarget.Value"/>.</summary>
    public long Number { get; }

    /// <summary>The operand for <see cref="CompareTarget.Value"/>.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>Creates a condition on a numeric property of each key in a range.</summary>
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

    /// <summary>Creates a condition on the value of each key in a range.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="operator">The operator. Values are ordered like keys.</param>
    /// <param name="operand">The operand.</param>
    public static Compare OfValue(KeyRange range, CompareOperator @operator, ReadOnlyMemory<byte> operand) =>
        new(range, CompareTarget.Value, @operator, 0, operand);

    /// <summary>Creates a condition that holds if the key was last modified at the given revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision; 0 means that the key does not exist.</param>
    public static Compare ModIs(StoreKey key, long revision) =>
        Of(KeyRange.Single(key), CompareTarget.ModRevision, CompareOperator.Equal, revision);

    /// <summary>Creates a condition that holds if the key was created at the given revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision; 0 means that the key does not exist.</param>
    public static Compare CreateIs(StoreKey key, long revision) =>
        Of(KeyRange.Single(key), CompareTarget.CreateRevision, CompareOperator.Equal, revision);

    /// <summary>Creates a condition that holds if the range contains no keys.</summary>
    /// <param name="range">The keys.</param>
    public static Compare NoneIn(KeyRange range) => Of(range, CompareTarget.CreateRevision, CompareOperator.Equal, 0);
}
