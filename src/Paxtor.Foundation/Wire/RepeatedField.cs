namespace Paxtor.Foundation.Wire;

/// <summary>
/// The values of a repeated field. They are decoded on demand, so <see cref="Count"/> can be checked before they take
/// memory. <c>foreach</c> yields the bytes of each.
/// </summary>
internal ref struct RepeatedField
{
    /// <summary>While <see cref="Count"/> is positive, it stands between the tag and the value of the next.</summary>
    private ProtoReader reader;
    private int number;

    public int Count { readonly get; private set; }

    public ReadOnlySpan<byte> Current { readonly get; private set; }

    /// <summary>Adds the value that a reader is about to read.</summary>
    public void Add(ProtoReader at, int field)
    {
        if (Count++ > 0)
            return;
        reader = at;
        number = field;
    }

    /// <summary>Ignores the values beyond a limit.</summary>
    public readonly RepeatedField Take(int most) => this with { Count = Math.Min(Count, most) };

    public readonly T[] Select<T>(Func<ReadOnlySpan<byte>, T> read)
    {
        // Millions of malformed values must not take their memory before the first is rejected.
        T[] values = Count == 0 ? [] : new T[Math.Min(Count, 1024)];
        int i = 0;
        foreach (ReadOnlySpan<byte> value in this)
        {
            if (i == values.Length)
                Array.Resize(ref values, Math.Min(Count, 2 * i));
            values[i++] = read(value);
        }

        return values;
    }

    public readonly string[] Strings() => Select(ProtoReader.Text);

    public readonly ulong[] Numbers()
    {
        ulong[] values = Count == 0 ? [] : new ulong[Count];
        for (RepeatedField rest = this; rest.Count > 0; rest.Advance())
            values[^rest.Count] = rest.reader.WireType == 0 ? rest.reader.UInt64() : rest.reader.Fixed64();
        return values;
    }

    public readonly RepeatedField GetEnumerator() => this;

    public bool MoveNext()
    {
        if (Count == 0)
            return false;
        Current = reader.Bytes();
        Advance();
        return true;
    }

    private void Advance()
    {
        if (--Count == 0)
            return;
        while (reader.Next(out int field) && field != number)
            reader.Skip();
    }
}
