using Paxtor.Pool.Output;
using Paxtor.Pool.Tests.Kit;
using Paxtor.Workers;

namespace Paxtor.Pool.Tests.Output;

/// <summary>What the programs of jobs print, on a real worker.</summary>
public sealed class ProgramOutputTests
{
    /// <summary>
    /// Otherwise a warning that output cannot be sent would be sent as output, and cause the next warning.
    /// </summary>
    [Fact]
    [NeedsLinux("appending to an open file")]
    public void TextOfTheWorkerItself_IsNotTakenForThatOfPrograms()
    {
        string path = Path.Combine(Home.Path, "printed");
        File.WriteAllText(path, "before\n");
        PrintedText text = new(path, isError: true);
        Assert.False(text.HasMore);
        text.Append("own 1\n");
        File.AppendAllText(path, "program 1\n");
        text.Append("own 2\n");
        text.Append("own 3\n");
        File.AppendAllText(path, "program 2\n");
        string read = "";
        while (text.Read() is { Length: > 0 } more)
            read += more.ToString();
        Assert.Equal("program 1\nprogram 2\n", read);
        Assert.Equal("before\nown 1\nprogram 1\nown 2\nown 3\nprogram 2\n", File.ReadAllText(path));
        text.Append("own 4\n");
        Assert.True(text.Read().IsEmpty);
        Assert.False(text.HasMore);

        // As after "echo x >/dev/stderr".
        File.WriteAllText(path, "anew\n");
        Assert.True(text.HasMore);
        Assert.Equal("anew\n", text.Read().ToString());
    }

    [Fact]
    public async Task Programs_PrintWhereTheirJobDoes_AndOtherTextIsInTheOutputFile()
    {
        WorkerProcesses workers = new();
        PoolOptions options = new()
        {
            Name = "prints",
            Hosts = [new PoolHost("localhost", 2)],
            Arguments = [workers.Tag],
        };
        await using (WorkerPool pool = await WorkerPool.StartAsync(options))
        {
            StringWriter output = new(),
                error = new();
            JobOptions captured = new() { Output = output, Error = error };
            await pool.RunAsync(() => Chores.Print(3), captured);
            Assert.Equal("before\nä 1\nä 2\nä 3\nafter\n", output.ToString());
            Assert.Equal("wrong 1\nwrong 2\nwrong 3\n", error.ToString());

            // Several jobs with one output.
            StringWriter all = new();
            await foreach (
                JobResult<int, int> result in pool.MapAsync(
                    Enumerable.Range(0, 20),
                    _ => Chores.Print(50),
                    new MapOptions { Output = all, Error = TextWriter.Null }
                )
            )
                Assert.Equal(50, result.Result);
            Assert.Equal(20 * 52, all.ToString().Count(static c => c == '\n'));

            using TempFolder folder = new();
            string pipe = folder["pipe"];
            await using (ChildProcess made = ChildProcess.Start("mkfifo", [pipe]))
                await made.EndAsync();
            StringWriter none = new();
            await pool.RunAsync(() => Chores.PrintLater(pipe), new JobOptions { Output = none });
            await File.WriteAllTextAsync(pipe, "\n");
            string[] outside =
            [
                "other thread",
                "error of another thread",
                "late program",
                "late thread of a job",
                "late native code",
            ];
            await Wait.UntilAsync(() => !outside.Except(Home.OutputOf("localhost").Split('\n')).Any());
            await pool.RunAsync(() => Chores.Sum(1), new JobOptions { Output = none });
            Assert.Equal("", none.ToString());
        }

        await workers.GoneAsync();
    }
}
