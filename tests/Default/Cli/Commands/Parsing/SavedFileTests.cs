using System.Text;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Pools;
using Paxtor.Node;
using Paxtor.Pool.Hosts;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>Files as Windows and editors save them read like the clean file. Other bytes are an error.</summary>
public sealed class SavedFileTests
{
    private const string Hosts = "# Zoë's hosts\na\t4\n\nb";
    private const string List = "Zoë 🛒\n\nb c";
    private const string States = """
        {"key":"1","state":"Zoë 🛒"} // one
        {
          "key": "2",
          "state": [1, 2]
        }
        """;

    /// <summary>Each line end, with and without the last one, in each encoding. UTF-16 always has a mark.</summary>
    public static MatrixTheoryData<string, bool, string> Forms =>
        new(["\n", "\r\n", "\r"], [true, false], ["no mark", "utf-8", "utf-16", "utf-16BE"]);

    [Theory]
    [MemberData(nameof(Forms))]
    public void HostsFile_InputList_AndImport_ReadAlike(string lineEnd, bool hasLastEnd, string mark)
    {
        Assert.Equal(["a 4", "b "], ReadHosts(Save(Hosts)));
        Assert.Equal(["Zoë 🛒", "", "b c"], ReadList(Save(List)));
        Assert.Equal(["\"Zoë 🛒\"", "[1,2]"], Import(Save(States)));

        byte[] Save(string clean)
        {
            string text = (hasLastEnd ? clean + "\n" : clean).ReplaceLineEndings(lineEnd);
            return mark == "no mark"
                ? Encoding.UTF8.GetBytes(text)
                : Encoding.GetEncoding(mark).GetBytes('\uFEFF' + text);
        }
    }

    [Theory]
    [InlineData("a\nZo\xEB\n", "is not UTF-8 text: it has the byte 0xEB")]
    [InlineData("\xEF\xBB\xBF\"Zo\xEB\"", "is not UTF-8 text: it has the byte 0xEB")]
    [InlineData("a\0\n\0", "UTF-16 without a byte order mark")]
    [InlineData("\xFF\xFE\"\0\0\xD8\"\0", "begins as UTF-16, but is truncated or mixes encodings")]
    public void OtherBytes_AreRefused_WithFileCauseAndRemedy(string bytes, string cause)
    {
        byte[] file = Encoding.Latin1.GetBytes(bytes);
        Assert.Matches(
            $"^machines .*{cause}.* Save it as UTF-8",
            Assert.Throws<PoolException>(() => ReadHosts(file)).Message
        );
        Assert.Matches(
            $"^standard input .*{cause}.* Save it as UTF-8",
            Assert.Throws<InputException>(() => Import(file)).Message
        );
    }

    [Theory]
    [InlineData("a\0\n\0", "If it is UTF-16, save it as UTF-8")]
    [InlineData("\xEF\xBB\xBFZo\xEB", "list begins as UTF-8, but")]
    [InlineData("x\n\xEF\xBB\xBFy", "list has a byte order mark (U+FEFF) in a line")]
    public void InputList_ThatWouldNameOtherFiles_IsRefused(string bytes, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<InvalidDataException>(() => ReadList(Encoding.Latin1.GetBytes(bytes))).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void InputList_WithoutAMark_KeepsAllBytes()
    {
        byte[] name = [.. Enumerable.Range(0x20, 0xE0).Select(static b => (byte)b)];
        Assert.Equal(name, ByteText.ToBytes(Assert.Single(InputLines.OfText(new MemoryStream(name), "list"))));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("", 1024)]
    [InlineData("", 1 << 16)]
    [InlineData("utf-8", 1 << 16)]
    [InlineData("utf-16", 1 << 16)]
    public void InputList_ReturnsALine_WithoutWaitingForTheNext(string mark, int bytes)
    {
        Encoding encoding = mark is "" ? Encoding.ASCII : Encoding.GetEncoding(mark);
        string line = new('a', ((bytes - encoding.Preamble.Length) / encoding.GetByteCount("a")) - 1);
        using SlowPipe pipe = new([.. encoding.Preamble, .. encoding.GetBytes(line + "\n")]);
        Assert.Equal(line, InputLines.OfText(pipe, "list").First());
    }

    [Theory]
    [InlineData("pa\xDF", "is not UTF-8 text")]
    [InlineData("p\0w\0", "has a null byte")]
    [NeedsLinux("file modes")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public void Password_IsNeverMisread(string bytes, string cause)
    {
        using TempFolder folder = new();
        string file = folder["password"];
        File.WriteAllText(file, bytes, Encoding.Latin1);
        File.SetUnixFileMode(file, UnixFileMode.UserRead);
        Assert.Contains(
            $"'{file}' cannot be used: It {cause}",
            Assert.Throws<PaxtorConfigurationException>(() => SettingFile.ReadPassword("PasswordFile", file)).Message,
            StringComparison.Ordinal
        );
    }

    private static string[] ReadHosts(byte[] file) =>
        [
            .. HostsParser
                .Parse(HostsFile.ReadText("machines", () => new MemoryStream(file)), "machines")
                .Select(static h => $"{h.Name} {h.Slots}"),
        ];

    private static string[] ReadList(byte[] file) =>
        [.. InputLines.OfText(new MemoryStream(file), "list").Select(ByteText.ToText)];

    private static string[] Import(byte[] bytes)
    {
        using ImportFile file = new();
        file.Load(new MemoryStream(bytes));
        Assert.Empty(file.Problems);
        return [.. file.Read().Select(static r => Encoding.UTF8.GetString(r.Record.Value!.Value.Span))];
    }

    /// <summary>Fails where a pipe would wait for its writer.</summary>
    private sealed class SlowPipe(byte[] written) : MemoryStream(written)
    {
        public override int Read(byte[] buffer, int offset, int count) =>
            Position < Length ? base.Read(buffer, offset, count) : throw new IOException("The read would wait.");
    }
}
