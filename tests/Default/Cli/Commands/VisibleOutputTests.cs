using System.Text;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Printing;
using Paxtor.Node;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>Keys and other texts of users stay text in a terminal and in logs.</summary>
public sealed class VisibleOutputTests
{
    public static TheoryData<int> Invisible =>
        [
            0x1B,
            0x7F,
            0x85,
            0x9B,
            0xA0,
            0xAD,
            0x34F,
            0x61C,
            0x115F,
            0x180E,
            0x2003,
            0x200B,
            0x200C,
            0x200D,
            0x200F,
            0x2028,
            0x2029,
            0x202E,
            0x2060,
            0x2066,
            0x2800,
            0x3000,
            0x3164,
            0xFE0F,
            0xFEFF,
            0xFFA0,
            0xFFFF,
            0xE0041,
            0xE0100,
        ];

    [Theory]
    [MemberData(nameof(Invisible))]
    public void InvisibleCharacter_IsEscaped_ButTheStoredTextKeepsIt(int code)
    {
        string character = char.ConvertFromUtf32(code);
        LockKey key = $"a{character}b";
        Assert.Equal($"\"a{string.Concat(character.Select(static c => $"\\u{(int)c:x4}"))}b\"", Cell(key.ToString()));
        // State stores have this text as their primary key.
        Assert.Equal(code < 0xA0, !key.ToString().Contains(character, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Zoë Zoe\u0308 Привет 注文 주문 שלום مرحبا नमस्ते")]
    [InlineData("می\u200cخواهم ශ්\u200dරී")]
    [InlineData("🛒 ❤\ufe0f 1\ufe0f\u20e3 👍🏽 👨\u200d👩\u200d👧 🏳\ufe0f\u200d🌈 🇩🇪")]
    [InlineData("🏴\U000E0067\U000E0062\U000E0073\U000E0063\U000E0074\U000E007F")]
    public void OrdinaryText_StaysReadable(string text) => Assert.Equal(text, Cell(text));

    [Fact]
    public void HalfOfASurrogatePair_AndLineBreaksInCells_AreEscaped() =>
        Assert.Equal(@"a\ud800\u000a\udc00", Cell("a\ud800\n\udc00"));

    [Fact]
    public void ShownKey_IsReadBackAsTheSameKey()
    {
        Random random = new(1);
        int[] special = [.. Invisible.Select(static r => r.Data), '"', '\'', '\\', 'u', '1', 0x1F468, 0x645, 0x20E3];
        for (int i = 0; i < 5_000; i++)
        {
            LockKey key = LockKey.Tuple(Text(), (char)random.Next(0x10000), new object[] { Text() });
            string shown = Cell(key.ToString());
            Assert.Equal(key, LockKey.Parse(shown));
            Assert.Equal(shown, Cell(shown));
        }

        string Text() => string.Concat(Enumerable.Range(0, random.Next(8)).Select(_ => Character()));

        Rune Character() =>
            random.Next(2) == 0 && Rune.TryCreate(random.Next(0x20000), out Rune any)
                ? any
                : new Rune(special[random.Next(special.Length)]);
    }

    [Fact]
    public void LongCell_IsPrintedWhole_AndPadsNoOtherRow()
    {
        string longKey = new('k', 1_000);
        Assert.Equal(
            ["KEY    PID", $"{longKey}  1", "short  2", ""],
            Output
                .Aligned([
                    ["KEY", "PID"],
                    [longKey, "1"],
                    ["short", "2"],
                ])
                .Split(Environment.NewLine)
        );
    }

    [Fact]
    public void LogsAndExceptions_EscapeKeys()
    {
        TestLog log = new();
        LockKey key = "a\u202eb";
        using GuardedLoggerFactory loggers = GuardedLoggerFactory.Of(log);
        Paxtor.Names.NameLogMessages.NotMarked(loggers.CreateLogger("Paxtor.Names"), key, "r\e[2J", "none");
        TestLog.Entry entry = Assert.Single(log.Entries);
        Assert.Contains("""'r\u001b[2J' of "a\u202eb" was""", entry.Line, StringComparison.Ordinal);
        Assert.Contains("\"a\\u202eb\"", entry.Values);
        Assert.Equal(("NotMarked", LogLevel.Warning), (entry.Event, entry.Level));
        Assert.Equal("\"a\\u202eb\"", new ForeignValueException($"{key}").Message);
    }

    [Fact]
    public void LineBreak_ForgesNoEntry_AndTheApplicationsExceptionIsKept()
    {
        const string Name = "r\r\nfail: \e[2J";
        const string Shown = @"r\u000d\u000afail: \u001b[2J";
        TestLog log = new();
        InvalidOperationException own = new("one\ntwo");
        using GuardedLoggerFactory loggers = GuardedLoggerFactory.Of(log);
        LoggerMessage.Define<string, int>(LogLevel.Error, default, "{Name} {Count}")(
            loggers.CreateLogger("Paxtor.Names"),
            Name,
            1,
            own
        );
        TestLog.Entry entry = Assert.Single(log.Entries);
        Assert.Equal($"Error: {Shown} 1 {own}", entry.Line);
        Assert.Equal([Shown, 1, "{Name} {Count}"], entry.Values);
        Assert.Equal(Shown, new ContractException(Name).Message);
    }

    private static string Cell(string text) =>
        Output
            .Aligned([
                [text],
            ])
            .TrimEnd('\r', '\n');
}
