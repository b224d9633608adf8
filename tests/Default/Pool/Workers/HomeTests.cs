using Paxtor.Pool.Tests.Kit;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Where the cache and the output of workers are, when nothing in the environment says so.</summary>
[Trait("Run", "Full")]
public sealed class HomeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_WithoutHome_RunsAWorkerFromTheCacheOfTheUser(bool cacheIsSet)
    {
        WorkerProcesses workers = new();
        string cache = Path.Combine(Home.Path, Path.GetRandomFileName());
        string home = await HomeOfThisUserAsync();
        Assert.SkipUnless(Directory.Exists(home), "This user has no home directory.");
        await using (
            ChildProcess master = ChildProcess.Start(
                "dotnet",
                [typeof(Paxtor.Workers.Chores).Assembly.Location, "master", "1", "60", workers.Tag],
                start =>
                {
                    start.WorkingDirectory = Home.Path;
                    start.Environment.Remove("HOME");
                    if (cacheIsSet)
                        start.Environment["XDG_CACHE_HOME"] = cache;
                }
            )
        )
        {
            Assert.Equal("READY", await master.LineAsync());
            string program = Assert.Single(
                workers.Programs.Select(static id =>
                    File.ReadAllText($"/proc/{id}/cmdline")
                        .Split('\0')
                        .Single(static w => w.EndsWith(".dll", StringComparison.Ordinal))
                )
            );
            Assert.StartsWith(
                cacheIsSet ? cache + "/paxtor/worker/" : home + "/.cache/paxtor/worker/",
                program,
                StringComparison.Ordinal
            );
            master.Input.Close();
            await master.ExitAsync();
        }

        await workers.GoneAsync();
    }

    // By the system's database of users.
    private static async Task<string> HomeOfThisUserAsync() =>
        (await ChildProcess.RunAsync("getent", "passwd", Environment.UserName)).Output.Split(':')[5];
}
