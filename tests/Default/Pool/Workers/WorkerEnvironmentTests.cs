using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Workers start where, and with the environment that, the master's settings say.</summary>
public sealed class WorkerEnvironmentTests
{
    private const string Value = "it's \"secret\" $HOME `id` \\0101 ä %s\n\nlast line\n";

    [Fact]
    [Trait("Run", "Full")]
    public async Task Workers_HereAndThroughSsh_HaveTheDirectoryAndTheVariablesOfTheSettings()
    {
        WorkerProcesses workers = new();
        await using Sshd sshd = await Sshd.StartAsync();
        string directory = Path.Combine(sshd.RemoteHome, "it's here");
        Directory.CreateDirectory(directory);
        PoolOptions options = new()
        {
            Name = "placed",
            Host = "127.0.0.1",
            Hosts = [new PoolHost(Sshd.HostA), new PoolHost("localhost")],
            RemoteShellArguments = sshd.Arguments,
            Arguments = [workers.Tag],
            WorkingDirectory = directory,
            Environment = new Dictionary<string, string> { ["SHOP_KEY"] = Value, ["SHOP_EMPTY"] = "" },
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            Assert.Empty(pool.Report.Failures);
            foreach (string node in pool.Report.Started)
                Assert.Equal(
                    $"{directory}|{Value}|{Value}|",
                    await pool.RunAsync(() => DescribeAsync(), new JobOptions { Node = node })
                );
            foreach (string process in Directory.EnumerateDirectories("/proc"))
                Assert.DoesNotContain("last line", CommandLineOf(process), StringComparison.Ordinal);
        }

        await workers.GoneAsync();
    }

    [Fact]
    public async Task Start_InADirectoryThatIsNotThere_Fails()
    {
        PoolOptions options = new()
        {
            Name = "lost",
            Hosts = [new PoolHost("localhost")],
            WorkingDirectory = "/no/such/directory",
        };
        await using WorkerPool pool = await WorkerPool.StartAsync(options);
        Assert.Contains(
            "/no/such/directory (PoolOptions.WorkingDirectory)",
            Assert.Single(pool.Report.Failures).Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("A=B", "")]
    [InlineData("", "")]
    [InlineData("1A", "")]
    [InlineData("A B", "")]
    [InlineData("A", "\0")]
    public async Task Start_WithAnInvalidVariable_IsAnError(string name, string value)
    {
        PoolOptions options = new()
        {
            Hosts = [],
            Environment = new Dictionary<string, string> { [name] = value },
        };
        Assert.Contains(
            $"Environment[\"{name}\"]",
            (await Assert.ThrowsAsync<PoolException>(() => WorkerPool.StartAsync(options))).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>What the worker sees, and what a program sees that it starts.</summary>
    internal static async Task<string> DescribeAsync()
    {
        using System.Diagnostics.Process shell = System.Diagnostics.Process.Start(
            new System.Diagnostics.ProcessStartInfo("sh", ["-c", "printf %s \"$SHOP_KEY\""])
            {
                RedirectStandardOutput = true,
            }
        )!;
        string seen = await shell.StandardOutput.ReadToEndAsync();
        return $"{Directory.GetCurrentDirectory()}|{Environment.GetEnvironmentVariable("SHOP_KEY")}|{seen}|{Environment.GetEnvironmentVariable("SHOP_EMPTY")}";
    }

    private static string CommandLineOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
