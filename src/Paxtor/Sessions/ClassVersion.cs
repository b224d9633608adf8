using System.Buffers.Binary;
using Paxtor.Foundation.Wire;

namespace Paxtor.Sessions;

/// <summary>
/// The version of an actor class on one node: its methods, and the newest state that it can read. Nodes advertise these
/// in their <see cref="SessionRecord"/>.
/// </summary>
/// <param name="id">The number of the class between nodes.</param>
/// <param name="stateVersion">See <see cref="ProcessAttribute.StateVersion"/>.</param>
/// <param name="methods">The numbers of its methods (see <see cref="NumberOf"/>), in ascending order.</param>
internal sealed class ClassVersion(ulong id, int stateVersion, uint[] methods) : IEquatable<ClassVersion>
{
    /// <summary>
    /// The limit for all versions of a node. Every node gets the record whenever it is written, and so does every
    /// transaction of the session that is refused.
    /// </summary>
    public const int MaxAdvertisedBytes = 8 << 10;

    /// <summary>The number that stands for <c>IReminderHandler</c> among the methods.</summary>
    public const uint ReminderMethod = 1;

    /// <summary>The most bytes of a version without its methods.</summary>
    private const int HeadBytes = 24;

    public ulong Id => id;

    public int StateVersion => stateVersion;

    public ReadOnlySpan<uint> Methods => methods;

    /// <summary>The last contract of which it was found to have all methods. A cache, for any thread.</summary>
    public Type? WholeContract { get; set; }

    /// <summary>The last contract of which it was found to lack a method.</summary>
    public Type? PartialContract { get; set; }

    /// <summary>
    /// Shortens the id of a method to half its size. A collision only makes a node seem to have a method, and it then
    /// rejects the call. 0 stands for no method.
    /// </summary>
    public static uint NumberOf(ulong methodId) =>
        Math.Max(unchecked((uint)(methodId ^ (methodId >> 32))), ReminderMethod + 1);

    /// <summary>Returns as many versions as <see cref="MaxAdvertisedBytes"/> allows, the smallest first.</summary>
    public static ClassVersion[] ThatFit(IEnumerable<ClassVersion> versions)
    {
        int bytes = 0;
        return
        [
            .. versions
                .OrderBy(static v => (v.Methods.Length, v.Id))
                .TakeWhile(v => (bytes += HeadBytes + (v.Methods.Length * sizeof(uint))) <= MaxAdvertisedBytes),
        ];
    }

    public bool Has(uint method) => Methods.BinarySearch(method) >= 0;

    /// <summary>Whether it has all methods of another version.</summary>
    public bool HasAllOf(ClassVersion other)
    {
        if (Methods.SequenceEqual(other.Methods))
            return true;
        foreach (uint method in other.Methods)
        {
            if (!Has(method))
                return false;
        }

        return true;
    }

    public bool Equals(ClassVersion? other) =>
        other is not null
        && id == other.Id
        && stateVersion == other.StateVersion
        && Methods.SequenceEqual(other.Methods);

    public override bool Equals(object? obj) => Equals(obj as ClassVersion);

    public override int GetHashCode() => HashCode.Combine(id, stateVersion, methods.Length);

    public void Write(ProtoWriter writer, int field)
    {
        byte[] packed = new byte[methods.Length * sizeof(uint)];
        for (int i = 0; i < methods.Length; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(packed.AsSpan(i * sizeof(uint)), methods[i]);
        new ClassVersionProto(id, (ulong)Math.Max(0, stateVersion), packed).Write(writer, field);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ClassVersion Read(ReadOnlySpan<byte> bytes)
    {
        ClassVersionProto read = ClassVersionProto.Read(bytes);
        ReadOnlySpan<byte> packed = read.Methods;
        if (packed.Length % sizeof(uint) != 0)
            throw new WireFormatException("a list of methods ends in the middle of one");
        uint[] numbers = new uint[packed.Length / sizeof(uint)];
        for (int i = 0; i < numbers.Length; i++)
            numbers[i] = BinaryPrimitives.ReadUInt32LittleEndian(packed[(i * sizeof(uint))..]);
        Array.Sort(numbers);
        return new ClassVersion(read.Id, (int)Math.Min(read.StateVersion, int.MaxValue), numbers);
    }
}
