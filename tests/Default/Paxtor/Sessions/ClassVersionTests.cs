using Paxtor.Foundation.Wire;
using Paxtor.Sessions;

namespace Paxtor.Tests.Sessions;

public sealed class ClassVersionTests
{
    [Fact]
    public void Versions_AreReadBack()
    {
        ClassVersion[] versions = [new(ulong.MaxValue, int.MaxValue, [2, uint.MaxValue]), new(0, 0, [])];
        Assert.Equal(versions, Decode(versions));
    }

    [Fact]
    public void TooManyMethods_LeaveTheLargestClassesOut_AndWhatFitsIsReadWhole()
    {
        ClassVersion[] all = [.. Enumerable.Range(1, 60).Select(static i => WithMethods(81 - i))];
        ClassVersion[] advertised = ClassVersion.ThatFit(all);
        Assert.InRange(advertised.Length, 30, 59);
        Assert.Equal(all.Reverse().Take(advertised.Length), advertised);
        Assert.InRange(Encode(advertised).Length - Encode([]).Length, 7_000, ClassVersion.MaxAdvertisedBytes);
        Assert.Equal(advertised, Decode(advertised));
    }

    [Fact]
    public void VersionsBeyondTheLimit_AreNotRead() =>
        Assert.Equal([WithMethods(3)], Decode([WithMethods(3), WithMethods(100_000)]));

    [Fact]
    public void HalfAMethod_IsMalformed() =>
        Assert.Throws<WireFormatException>(static () => ClassVersion.Read([0x1a, 2, 0, 0]));

    private static ClassVersion WithMethods(int count) =>
        new(ulong.MaxValue - (ulong)count, int.MaxValue, [.. Enumerable.Range(2, count).Select(static m => (uint)m)]);

    private static byte[] Encode(ClassVersion[] versions) =>
        new SessionRecord("a@h", 1) { Versions = versions }.Encode();

    private static IReadOnlyList<ClassVersion> Decode(ClassVersion[] versions) =>
        SessionRecord.Decode(Encode(versions)).Versions;
}
