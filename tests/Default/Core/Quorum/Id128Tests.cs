using System.Buffers.Binary;
using System.Reflection;

namespace Paxtor.Quorum.Tests;

public sealed class Id128Tests
{
    [Fact]
    public void BytesAndText_AreThoseOfTheNumber()
    {
        UInt128 number = new(0x0102030405060708, 0xA0B0C0D0E0F);
        byte[] expected = new byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(expected, number);
        Id128 id = Id128.Read(expected);
        byte[] written = new byte[16];
        id.Write(written);
        Assert.Equal(new Id128(0x0102030405060708, 0xA0B0C0D0E0F), id);
        Assert.Equal(expected, written);
        Assert.Equal($"{number:x32}", $"{id:x32}");
    }

    /// <summary>ReadyToRun would silently leave out every method that uses the type.</summary>
    [Fact]
    public void NoType_HasAFieldOf128Bits()
    {
        const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        Assert.DoesNotContain(
            typeof(Id128).Assembly.GetTypes().SelectMany(static t => t.GetFields(Instance)),
            static f => f.FieldType == typeof(UInt128) || f.FieldType == typeof(Int128)
        );
    }
}
