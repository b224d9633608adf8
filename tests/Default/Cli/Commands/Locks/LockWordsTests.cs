using System.CommandLine;
using System.Globalization;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>How <c>paxtor lock</c> reads its own command lines and those of flock. '' is an empty word.</summary>
[NeedsLinux("its programs, such as /bin/echo")]
public sealed class LockWordsTests
{
    [Theory]
    [InlineData("k -- ls -l --no-wait", "k: ls -l --no-wait")]
    [InlineData("k echo -t 5 -n x --help", "k: echo -t 5 -n x --help")]
    [InlineData("k git log -- file", "k: git log -- file")]
    [InlineData("-n k docker run --name x", "k no-wait: docker run --name x")]
    [InlineData("-n k -- cmd", "k no-wait: cmd")]
    [InlineData("k -n -- cmd", "k no-wait: cmd")]
    [InlineData("-n true false", "true no-wait: false")]
    [InlineData("k --no-wait true", "k no-wait: true")]
    [InlineData("k --no-wait false cmd", "k: cmd")]
    [InlineData("--no-wait=false k -- cmd", "k: cmd")]
    [InlineData("--nb --nonblock -n k cmd", "k no-wait: cmd")]
    [InlineData("-n -w 3 k cmd", "k no-wait: cmd")]
    [InlineData("-xn a@b cmd", "a@b no-wait: cmd")]
    [InlineData("-n /run/a@b.lock cmd", "/run/a@b.lock no-wait: cmd")]
    [InlineData("-n web@host k -- cmd", "k name=web@host: cmd")]
    [InlineData("k -n web@host cmd", "k name=web@host: cmd")]
    [InlineData("-nweb@host k cmd", "k name=web@host: cmd")]
    [InlineData("-n=web@host -n k cmd", "k no-wait name=web@host: cmd")]
    [InlineData("-n '' k -- cmd", "k name=: cmd")]
    [InlineData("-w5 k cmd", "k timeout=5: cmd")]
    [InlineData("-t:5 k cmd", "k timeout=5: cmd")]
    [InlineData("-w 9 --wait=.5 k cmd", "k timeout=0.5: cmd")]
    [InlineData("-sow 0 -E3 k cmd", "k timeout=0 shared conflict-exit-code=3: cmd")]
    [InlineData("-snE 0 k cmd", "k no-wait shared conflict-exit-code=0: cmd")]
    [InlineData("-se k cmd", "k: cmd")]
    [InlineData("--exclusive --shared k cmd", "k shared: cmd")]
    [InlineData("k -c line", "k: SHELL -c line")]
    [InlineData("-n k --command=@line", "k no-wait: SHELL -c @line")]
    [InlineData("k sh -c line", "k: sh -c line")]
    [InlineData("-Zk3_x9 -- cmd", "-Zk3_x9: cmd")]
    [InlineData("-sw5_Ab3x -n -- cmd", "-sw5_Ab3x no-wait: cmd")]
    [InlineData("-nAb3_x9q cmd", "-nAb3_x9q: cmd")]
    [InlineData("--Zk3_x9 -- cmd", "--Zk3_x9: cmd")]
    [InlineData("-sA_k -- cmd", "-sA_k: cmd")]
    [InlineData("-1 -- cmd", "-1: cmd")]
    [InlineData("--key=-n cmd", "-n: cmd")]
    [InlineData("--key -x -- cmd", "-x: cmd")]
    [InlineData("@daily --cluster @c echo @all", "@daily cluster=@c: echo @all")]
    public void Line_IsRead(string line, string meaning) => Assert.Equal(meaning, Read(line));

    [Theory]
    [InlineData("--nonblock -- cmd", "key is missing")]
    [InlineData("-- env cmd", "key is missing")]
    [InlineData("-n -- sudo -- cmd", "key is missing")]
    [InlineData("-c line", "key is missing")]
    [InlineData("'' -- cmd", "key is empty")]
    [InlineData("--key= cmd", "key is empty")]
    [InlineData("-n '' env cmd", "is empty")]
    [InlineData("-n 9", "command is missing")]
    [InlineData("k --", "command is missing")]
    [InlineData("k --key j -- cmd", "two keys")]
    [InlineData("-n a@b -- cmd", "may give this node's name or the key")]
    [InlineData("-n a@b nice cmd", "may give this node's name or the key")]
    [InlineData("-n a@b sh -c line", "may give this node's name or the key")]
    [InlineData("k cmd --no-wait", "may be meant for paxtor")]
    [InlineData("k cmd -q n1@host:4701", "may be meant for paxtor")]
    [InlineData("--nowait -- cmd", "unknown option '--nowait'")]
    [InlineData("-nonblock -- cmd", "unknown option '-nonblock'")]
    [InlineData("--noWait k -- cmd", "unknown option '--noWait'")]
    [InlineData("k --nowait cmd", "unknown option '--nowait'")]
    [InlineData("-nz k cmd", "unknown option '-nz'")]
    [InlineData("-w5s k cmd", "unknown option '-w5s'")]
    [InlineData("-a -- cmd", "--key=-a")]
    [InlineData("k -w -- cmd", "-w needs a value")]
    [InlineData("-w k env cmd", "expected seconds")]
    [InlineData("--shared=k env cmd", "takes no value")]
    [InlineData("-E 256 k cmd", "from 0 to 255")]
    [InlineData("k -c echo x", "takes one argument")]
    [InlineData("-nu k cmd", "'-u' is not supported")]
    [InlineData("--no-fork k cmd", "'--no-fork' is not supported")]
    [InlineData("--no-wait -t 1 k cmd", "cannot be combined")]
    public void Line_IsRefused(string line, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => Read(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("-t 30 -- k echo", "KEY -- COMMAND")]
    [InlineData("-- --odd-key echo", "--key=KEY")]
    [InlineData("-x -- echo", "--key=KEY")]
    [InlineData("'' echo", "KEY -- COMMAND")]
    [InlineData("--odd -- echo", "--key=--odd")]
    [InlineData("k echo a --no-wait", "KEY -- COMMAND")]
    [InlineData("k echo -t5 --cluster=c -- a", "KEY -- COMMAND")]
    [InlineData("-n a@b k echo", "'--name a@b KEY'")]
    [InlineData("k --endpoints http://a http://b -- echo", "by commas")]
    [InlineData("-w 0,5 k echo", "such as 2.5")]
    [InlineData("\u2013n echo echo", "U+2013")]
    [InlineData("k \u2014no-wait -- echo", "U+2014")]
    public void WrongLine_ShowsTheRightForm_EvenIfItsProgramExists(string line, string form) =>
        Line_IsRefused(line, form);

    [Theory]
    [InlineData("--nonblock -- echo")]
    [InlineData("--nowait -- echo")]
    [InlineData("--odd env -- echo")]
    [InlineData("-u echo")]
    [InlineData("--ttl=30 true true")]
    [InlineData("-v true true")]
    [InlineData("-- nice true")]
    [InlineData("-- /bin/sh true")]
    [InlineData("-- cat /bin/true")]
    [InlineData("-n a@b sh true")]
    [InlineData("-x echo")]
    [InlineData("--verbose env echo")]
    [InlineData("-n -- env echo")]
    [InlineData("-w 5 -- env echo")]
    [InlineData("--key= echo")]
    public void Option_NeverBecomesTheKey(string line) => Assert.Throws<FormatException>(() => Read(line));

    [Fact]
    public void ResponseFile_StandsForItsWords_AndIsNeverTheKey()
    {
        using TempFolder folder = TempFolder.OnDisk();
        string file = folder["options"];
        File.WriteAllText(file, "--timeout 3");
        Assert.Equal("k timeout=3: cmd", Read($"@{file} k -- cmd"));
        Assert.Equal("k timeout=3: cmd", Read($"k @{file} -- cmd"));
        Assert.Equal($"k timeout=3: cat @{file}", Read($"@{file} k cat @{file}"));
        Assert.Throws<FormatException>(() => Read($"@{file} -- env cmd"));
        File.WriteAllText(file, "# nightly\r\n-t 3\r\n\"a key\"");
        Assert.Equal("a key timeout=3: cmd", Read($"@{file} -- cmd"));
        foreach (string text in (string[])["#!/bin/sh\necho daily", "k -t 3", $"-s @{file}"])
        {
            File.WriteAllText(file, text);
            Assert.Throws<FormatException>(() => Read($"@{file} -- cmd"));
        }
    }

    /// <summary>Returns the key, the options and the command that the parser finds.</summary>
    private static string Read(string line)
    {
        RootCommand root = CommandTree.Create();
        string[] words = ["lock", .. line.Split(' ').Select(static word => word == "''" ? "" : word)];
        ParseResult parsed = root.Parse(LockWords.Rewrite(root, words, words));
        if ((parsed.Errors is [var first, ..] ? first.Message : UnknownOptions.Check(parsed)) is { } error)
            throw new FormatException(error);
        string[] command = parsed.GetRequiredValue<string[]>("command");
        if (command[0] == (Environment.GetEnvironmentVariable("SHELL") is { Length: > 0 } shell ? shell : "/bin/sh"))
            command[0] = "SHELL";
        string options = string.Concat(
            Show<bool>("no-wait"),
            Show<double?>("timeout"),
            Show<bool>("shared"),
            Show<int?>("conflict-exit-code"),
            Show<string>("name"),
            Show<string>("cluster")
        );
        return $"{parsed.GetValue<string>("key")}{options}: {string.Join(' ', command)}";

        string Show<T>(string name) =>
            parsed.GetValue<T>($"--{name}") switch
            {
                null or false => "",
                true => $" {name}",
                var value => string.Create(CultureInfo.InvariantCulture, $" {name}={value}"),
            };
    }
}
