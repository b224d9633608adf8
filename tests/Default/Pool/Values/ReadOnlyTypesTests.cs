using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Tests.Values;

/// <summary>The types of which all jobs of a worker may have one object.</summary>
public sealed class ReadOnlyTypesTests
{
    [Theory]
    [InlineData(typeof(string))]
    [InlineData(typeof(DateTimeOffset?))]
    [InlineData(typeof(ReadOnlyMemory<byte>))]
    [InlineData(typeof(ImmutableArray<double>))]
    [InlineData(typeof(FrozenDictionary<string, (int, Guid)>))]
    [InlineData(typeof(IReadOnlyDictionary<string, IReadOnlyList<Row>>))]
    [InlineData(typeof(Tree))]
    public void Unchangeable(Type type) => Assert.True(ReadOnlyTypes.Contains(type));

    [Theory]
    [InlineData(typeof(byte[]))]
    [InlineData(typeof(Dictionary<string, int>))]
    [InlineData(typeof(IReadOnlyList<int[]>))]
    [InlineData(typeof(ImmutableArray<int>.Builder))]
    [InlineData(typeof(ReadOnlyMemory<List<int>>))]
    [InlineData(typeof(IEnumerable<int>))]
    [InlineData(typeof(object))]
    [InlineData(typeof(Mutable))]
    [InlineData(typeof(Base))]
    [InlineData(typeof((int, Mutable)))]
    public void Changeable(Type type) => Assert.False(ReadOnlyTypes.Contains(type));

    public record Row(string Name, int? Count, DayOfWeek Day);

    public sealed record Tree(string Name, ImmutableList<Tree> Children);

    public sealed record Mutable(string Name)
    {
        public int Count { get; set; }
    }

    [JsonDerivedType(typeof(Derived))]
    public record Base(string Name);

    public sealed record Derived(string Name, int[] Numbers) : Base(Name);
}
