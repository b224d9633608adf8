using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Paxtor.Processes;

namespace Paxtor.Tests.Processes;

/// <summary>The estimate of the memory that a message within a node keeps alive.</summary>
public sealed class MessageSizeTests
{
    private const int MiB = 1 << 20;

    [Fact]
    public void ValuesOfOneMiB_AreEstimatedWithinAFactorOfThree()
    {
        static IEnumerable<string> Pages() => Enumerable.Range(0, 4096).Select(static _ => new string('a', 116));
        Family family = new([]);
        family.Children.AddRange(Pages().Select(p => new Child(family, p)));
        using JsonDocument json = JsonDocument.Parse($"\"{new string('a', MiB)}\"");
        Dictionary<string, int> sizes = new()
        {
            ["bytes"] = MessageSize.OfItem((1, new byte[MiB])),
            ["text"] = MessageSize.OfItem(new string('a', MiB / 2)),
            ["numbers"] = MessageSize.OfItem(new double[MiB / 64, 8]),
            ["slice"] = MessageSize.OfItem((1, new ReadOnlyMemory<byte>(new byte[8 * MiB], 0, MiB))),
            ["nullable"] = MessageSize.OfItem<(int, string)?>((1, new string('a', MiB / 2))),
            ["boxed"] = MessageSize.OfItem<object[]>([1, (2, new byte[MiB]), DayOfWeek.Monday]),
            ["list"] = MessageSize.OfItem(Pages().ToList()),
            ["dictionary"] = MessageSize.OfItem(Pages().Index().ToDictionary()),
            ["tree"] = MessageSize.OfItem(Pages().ToImmutableList()),
            ["linked"] = MessageSize.OfItem(new LinkedList<string>(Pages())),
            ["immutable array"] = MessageSize.OfItem(Pages().ToImmutableArray()),
            ["cycle"] = MessageSize.OfItem(family),
            ["repeated"] = MessageSize.OfItem(Enumerable.Repeat(new byte[MiB], 50).ToArray()),
            ["set"] = MessageSize.OfItem(Pages().Index().ToHashSet()),
            ["concurrent"] = MessageSize.OfItem(new ConcurrentQueue<string>(Pages())),
            ["slice of numbers"] = MessageSize.OfItem(new float[MiB].AsMemory(0, MiB / 4)),
            ["segment"] = MessageSize.OfItem(new ArraySegment<string>([.. Pages()])),
            ["json"] = MessageSize.OfItem(json.RootElement),
        };
        Assert.All(sizes, static size => Assert.InRange(size.Value, MiB / 3, 3 * MiB));
    }

    [Fact]
    public void SmallValues_AreSmall_AndTheEstimateAllocatesNothing()
    {
        byte[] captured = new byte[MiB];
        var arguments = (new Child(new Family([]), "a"), (Func<int>)(() => captured.Length), default(JsonElement));
        Assert.InRange(MessageSize.Of(arguments), 1, MailboxBudget.LargeBytes - 1);
        long before = GC.GetAllocatedBytesForCurrentThread();
        MessageSize.Of(arguments);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void UsualArguments_AreEstimatedWithoutAllocating()
    {
        var arguments = (
            (LockKey)"a",
            (Pid?)default(Pid),
            new ReadOnlyMemory<byte>([1]),
            ImmutableArray.Create("a"),
            ImmutableList.Create("a"),
            new Family([new Child(null!, "a")]),
            new Dictionary<Guid, decimal> { [Guid.Empty] = 1 }
        );
        MessageSize.Of(arguments);
        long before = GC.GetAllocatedBytesForCurrentThread();
        MessageSize.Of(arguments);
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Fact]
    public void ObjectsOfTheFramework_AreVisitedWithoutAnError()
    {
        object[] values =
        [
            new Uri("http://localhost/"),
            Assert.Throws<FormatException>(static () => Guid.Parse("")),
            System.Numerics.BigInteger.Pow(7, 100),
            new System.Collections.Concurrent.ConcurrentDictionary<int, string> { [1] = "a" },
            System.Text.Json.Nodes.JsonNode.Parse("""{"a":[1]}""")!,
            new System.Text.StringBuilder("a"),
            System.Globalization.CultureInfo.InvariantCulture,
            Thread.CurrentThread,
            Enumerable.Range(0, 3).Select(static i => i),
            default(ArraySegment<string>),
            ProcessRef.Named("a"),
            (LockKey)"a",
        ];
        Assert.All(values, static value => Assert.InRange(MessageSize.OfItem(value), 80, MiB));
    }

    private sealed record Family(List<Child> Children);

    private sealed record Child(Family Family, string Text);
}
