using System.Text;
using System.Text.Json;
using Paxtor.Cli.Commands;
using Paxtor.Node;
using Paxtor.State;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>The files that <c>paxtor state</c> writes and reads.</summary>
public sealed class StateFileTests
{
    private const string First = """{"key":"1","state":{"Owner":"Zoë 🛒"}}""";
    private const string Second = """{"key":"2","state":[1,2]}""";

    private static readonly Dictionary<string, byte[]> States = new()
    {
        ["63 deep"] = Nested(63),
        ["64 deep"] = Nested(64),
        ["100,000 deep"] = Nested(100_000),
        ["no JSON"] = [0, 0xFF],
        ["empty"] = [],
        ["null"] = [.. "null"u8],
        ["Windows-1252"] = Encoding.Latin1.GetBytes("\"Zoë\""),
        ["duplicates"] = [.. """{"a":1,"a":2,"":{},"b":[]}"""u8],
        ["half a pair"] = [.. """{"\udc00":"\ud800"}"""u8],
        ["huge numbers"] = [.. "[1e999999,-0.0,1.10,123456789012345678901234567890]"u8],
        ["escapes"] = [.. """["\u00E9\/","é🛒"]"""u8],
        ["indented"] = [.. "{\r\n  \"a\": 1\r\n}\r\n"u8],
        ["invisible"] = [.. "\"a\u202eb\""u8],
        ["largest"] = [(byte)'"', .. Enumerable.Repeat((byte)0x7F, 1 << 20), (byte)'"'],
    };

    public static TheoryData<string> StateNames => [.. States.Keys];

    [Theory]
    [Trait("Run", "Full")]
    [MemberData(nameof(StateNames))]
    public void State_IsExportedAndImported_ByteForByte(string name)
    {
        string line = Export(States[name]);
        Assert.DoesNotContain('\u202e', line);
        // With the default depth, as a release and other programs read it.
        JsonDocument.Parse(line).Dispose();
        Assert.Equal(States[name], Assert.Single(Import(Encoding.UTF8.GetBytes(line))).State);
    }

    [Theory]
    [InlineData("64 deep")]
    [InlineData("100,000 deep")]
    [InlineData("duplicates")]
    [InlineData("half a pair")]
    [InlineData("huge numbers")]
    [InlineData("escapes")]
    public void State_IsShownAndSet_ByteForByte(string name)
    {
        JsonInput shown = new(new MemoryStream(StateJson.Read(States[name])!.Indented().ToArray()), isList: false);
        Assert.Equal(States[name], StateJson.Parse(shown.Read(), StateJson.Lenient).Bytes.ToArray());
    }

    [Fact]
    public void EditedState_CountsMoreThanTheBytesBesideIt()
    {
        string line = Export(States["indented"]).Replace("\"a\":1", "\"a\":2", StringComparison.Ordinal);
        Assert.Equal("""{"a":2}"""u8, Assert.Single(Import(Encoding.UTF8.GetBytes(line))).State);
    }

    [Theory]
    [InlineData($"{First}\n{Second}", 2)]
    [InlineData($"{First}\r\n\r\n  \r\n{Second}\r\n", 4)]
    [InlineData($"{First}{Second}", 1)]
    [InlineData($"[{First},\n{Second},\n]", 2)]
    [InlineData($"{First}, // one\n/* two\n*/ {Second} // end", 3)]
    [InlineData(First + "\n{\n  \"key\": \"2\", // why\n  \"state\": [\n    1,\n    2,\n  ],\n}\n", 2)]
    public void File_IsReadInAnyLayout(string text, int secondLine) =>
        Assert.Equal(
            [(1, """{"Owner":"Zoë 🛒"}"""), (secondLine, "[1,2]")],
            Import(Encoding.UTF8.GetBytes(text)).Select(static r => ((int)r.Line, Encoding.UTF8.GetString(r.State)))
        );

    [Theory]
    [InlineData($"{Second}\n\u00ef\u00bb\u00bf{Second}", "line 2 is not valid JSON", "near '\ufeff{")]
    [InlineData($"[{Second},\n", "line 2", "truncated")]
    [InlineData($"{Second}\n{{\"key\":\"3\",\n\"state\":{{'a':1}}}}", "line 3 is not valid JSON", "begins on line 2")]
    [InlineData($"{Second}\n{{\"key\":", "line 2 is not valid JSON", "near '{\"key\":'")]
    public void WrongFile_IsRefused_WithLineAndRemedy(string bytes, string problem, string remedy)
    {
        string message = Assert.Throws<InputException>(() => Import(Encoding.Latin1.GetBytes(bytes))).Message;
        Assert.Contains(problem, message, StringComparison.Ordinal);
        Assert.Contains(remedy, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"key":"1","key":"2","state":1}""")]
    [InlineData("""{"key":"\ud800","state":1}""")]
    [InlineData("""{"key":42,"state":1}""")]
    [InlineData("""{"key":"1","singleton":true,"run":"/w=="}""")]
    [InlineData("""{"Coins":1}""")]
    [InlineData("7")]
    public void ValueThatIsNoRecord_IsRefusedAlone(string value)
    {
        using ImportFile file = new();
        file.Load(new MemoryStream(Encoding.UTF8.GetBytes($"{First}\n{value}\n{Second}")));
        Assert.Equal((2, 2), (file.Count, Assert.Single(file.Problems).Line));
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("{\"key\":\"1\",\"state\":\"", "x", "limit is 8 MiB")]
    [InlineData("{\"key\":\"1\",\"state\":", "[", "limit is 8 MiB")]
    [InlineData("/*", "x", "limit is 8 MiB")]
    [InlineData("", "\n", "limit is 8 MiB")]
    [InlineData("[", "{},", "more than 100 values")]
    public void EndlessInput_IsRefused_BeforeItTakesTheMemory(string start, string repeated, string says)
    {
        using Endless input = new(Encoding.UTF8.GetBytes(start), Encoding.UTF8.GetBytes(repeated));
        using ImportFile file = new();
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Contains(says, Assert.Throws<InputException>(() => file.Load(input)).Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 * JsonInput.MaxValueBytes);
    }

    /// <summary>More than stays in memory, with characters and line breaks across the borders of all buffers.</summary>
    [Fact]
    public void LargeArray_IsReadWhole()
    {
        string[] states = [.. Enumerable.Range(0, 2_500).Select(static i => $"\"{new string('€', i % 1_500)}🛒\"")];
        string text =
            $"[{string.Join(",\r\n", states.Select(static (s, i) => $$"""{"key":"{{i}}","state":{{s}}}"""))}]";
        List<(long Line, byte[] State)> read = Import(Encoding.UTF8.GetBytes(text));
        Assert.Equal(states, read.Select(static r => Encoding.UTF8.GetString(r.State)));
        Assert.Equal(states.Length, read[^1].Line);
    }

    private static byte[] Nested(int depth) => Encoding.UTF8.GetBytes(new string('[', depth) + new string(']', depth));

    private static string Export(byte[] state) =>
        Encoding.UTF8.GetString(
            StateLine
                .Write(
                    new StateInfo(
                        new StateAddress("a\u202eb", IsSingleton: false),
                        new StateRecord { Value = state },
                        null
                    )
                )
                .Span
        );

    private static List<(long Line, byte[] State)> Import(byte[] bytes)
    {
        using ImportFile file = new();
        file.Load(new MemoryStream(bytes));
        Assert.Empty(file.Problems);
        return [.. file.Read().Select(static r => (r.Line, r.Record.Value!.Value.ToArray()))];
    }

    private sealed class Endless(byte[] start, byte[] repeated) : MemoryStream
    {
        private bool hasBegun;
        private int at;

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            if (!hasBegun && start.Length > 0)
            {
                hasBegun = true;
                start.CopyTo(buffer);
                return start.Length;
            }

            if (repeated is [var only])
                buffer.Fill(only);
            for (int i = 0; repeated.Length > 1 && i < buffer.Length; i++)
                buffer[i] = repeated[at++ % repeated.Length];
            return buffer.Length;
        }
    }
}
