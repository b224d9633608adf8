using Paxtor.Pool.Launching;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>The home directory as the shell of a host finds it.</summary>
public sealed class UserHomeTests
{
    [Theory]
    [InlineData("HOME=/some where", "/some where/.cache")]
    [InlineData("XDG_CACHE_HOME=/else", "/else")]
    public async Task Script_OfAnotherMachine_GoesByItsEnvironment(string set, string expected) =>
        Assert.Equal((0, expected), await RunAsync(null, set));

    [Fact]
    public async Task Script_OfAnotherMachineWithoutHome_GoesByItsUsers()
    {
        (int code, string text) = await RunAsync(null, "");
        Assert.Equal((0, true), (code, text.StartsWith('/') && text.EndsWith("/.cache", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Script_UserWithoutAHome_IsAnErrorThatNamesHome()
    {
        // No id program is found: nobody tells the name of the user.
        (int code, string text) = await RunAsync(null, "PATH=/nowhere");
        Assert.Equal(78, code);
        Assert.StartsWith($"{ShellScript.Mark} {ShellScript.Error} ", text, StringComparison.Ordinal);
        Assert.Contains("set HOME", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Script_OfThisMachine_GoesByWhatTheMasterSays() =>
        Assert.Equal((0, "/it's here/.cache"), await RunAsync("/it's here", ""));

    private static async Task<(int Code, string Text)> RunAsync(string? known, string set)
    {
        await using ChildProcess shell = ChildProcess.Start(
            "/bin/sh",
            ["-c", $"{ShellScript.FindHome(known)}echo \"{ShellScript.CacheInScript}\""],
            start =>
            {
                start.Environment.Remove("HOME");
                start.Environment.Remove("XDG_CACHE_HOME");
                if (set.Split('=', 2) is [var name, var value])
                    start.Environment[name] = value;
            }
        );
        (int code, string text, _) = await shell.EndAsync();
        return (code, text.TrimEnd('\n'));
    }
}
