namespace Samples.Tests.Started;

/// <summary>The sample of a nightly job, run as its first lines say, with nights of a second.</summary>
public sealed class NightlyJobTests
{
    [Fact]
    public async Task EachNight_IsDoneOnce_AlsoAfterARestart()
    {
        using TempFolder folder = new();
        string[] first = await RunAsync(folder.Path, reports: 2);
        string[] second = await RunAsync(folder.Path, reports: 2);
        DateTimeOffset[] nights =
        [
            .. first.Concat(second).Select(static l => DateTimeOffset.Parse(l.Split(' ')[3], null)),
        ];
        Assert.Equal(nights.Order(), nights);
        Assert.Equal(nights.Distinct(), nights);
        // The first night of the second start is the next one, or the latest that was missed.
        Assert.All(nights, night => Assert.Equal(nights[0].Millisecond, night.Millisecond));
    }

    /// <summary>Runs it until so many reports were sent, and stops it in good order.</summary>
    private static async Task<string[]> RunAsync(string folder, int reports)
    {
        await using ChildProcess sample = ChildProcess.Start(
            $"{Tree.OutputOf("samples/NightlyJob")}/NightlyJob",
            ["--Every", "00:00:01"],
            info =>
            {
                info.WorkingDirectory = folder;
                info.Environment["DOTNET_ENVIRONMENT"] = "Development";
            }
        );
        List<string> told = [];
        bool stopping = false;
        while (await sample.Output.ReadLineAsync().WaitAsync(Wait.Limit) is { } line)
        {
            if (!line.Trim().StartsWith("The report of", StringComparison.Ordinal))
                continue;
            told.Add(line.Trim());
            if (told.Count >= reports && !stopping)
            {
                stopping = true;
                sample.Signal(Signals.SIGTERM);
            }
        }

        Assert.Equal(0, await sample.ExitAsync());
        Assert.InRange(told.Count, reports, int.MaxValue);
        return [.. told];
    }
}
