using Paxtor.Pool.Jobs;
using Paxtor.Pool.Launching;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>The stack in the last output of a crashed worker.</summary>
public sealed class LastLinesTests
{
    /// <summary>The frames are recognized by name, so the names come from the types: a rename must fail here.</summary>
    [Fact]
    [NeedsLinux("printf")]
    public async Task Stack_KeepsTheConsolesWriterAndTheJob_AndDropsTheFramesThatCallTheJob()
    {
        string[] ofTheJob =
        [
            "Stack overflow.",
            $"   at {typeof(JobWriter).FullName}.WriteLine(System.String)",
            "   at System.Console.WriteLine(System.String)",
            "   at Reports.Print(Int32)",
        ];
        string[] belowTheJob = [$"   at {typeof(JobRunner).FullName}.Run()", "   at System.Threading.Thread.Start()"];

        await using ShellProcess shell = ShellProcess.Start(
            "printf",
            [@"%s\n", .. ofTheJob, .. belowTheJob, "Aborted"]
        );
        await shell.Ended;

        Assert.Equal([.. ofTheJob, "Aborted"], shell.LastLines);
    }
}
