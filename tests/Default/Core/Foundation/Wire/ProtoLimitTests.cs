using Paxtor.Foundation.Wire;

namespace Paxtor.Foundation.Tests;

public sealed class ProtoLimitTests
{
    private const int Limit = 100_000;

    [Fact]
    public void Message_OfExactlyTheLimit_Passes()
    {
        ProtoWriter writer = new(16) { LimitBytes = Limit };
        writer.Raw(new byte[Limit - 4]);
        int mark = writer.BeginMessage(1);
        writer.Bool(1, true);
        writer.EndMessage(mark);
        Assert.Equal((Limit, false), (writer.Length, writer.IsOverLimit));
        writer.Raw([0]);
        Assert.Throws<InvalidOperationException>(writer.ThrowIfOverLimit);
    }

    [Fact]
    public void Write_FarBeyondTheLimit_TakesNoMemory()
    {
        ProtoWriter writer = new(16) { LimitBytes = Limit };
        foreach (
            Action write in (Action[])
                [
                    () => writer.Bytes(1, new byte[2 * Limit]),
                    () => writer.String(1, new string('€', Limit / 2)),
                    () => writer.GetMemory(100 * Limit),
                ]
        )
        {
            Assert.Throws<InvalidOperationException>(write);
            Assert.Equal((16, true), (writer.CapacityBytes, writer.IsOverLimit));
            writer.Clear();
            Assert.False(writer.IsOverLimit);
        }
    }

    [Fact]
    public void Hint_ForTheWorstCaseOfAValueThatFits_IsGranted()
    {
        const int Large = 1 << 20;
        ProtoWriter writer = new(16) { LimitBytes = Large };
        Assert.True(writer.GetSpan(6 * Large).Length >= 6 * Large);
        writer.Advance(Large);
        Assert.False(writer.IsOverLimit);
    }
}
