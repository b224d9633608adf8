using SharpFuzz;

namespace Fuzz;

/// <summary>This program as run.sh starts it, but without afl-fuzz.</summary>
[Trait("Run", "Full")]
public sealed class InstrumentedTests
{
    [Fact]
    public async Task Program_WithAnInstrumentedLibrary_ReadsAnInput()
    {
        using TempFolder copy = TempFolder.OnDisk();
        // A child that another test forks would inherit the files that this process writes: "Text file busy".
        Assert.Equal(
            (0, "", ""),
            await ChildProcess.RunAsync("/bin/cp", "-R", AppContext.BaseDirectory + ".", copy.Path)
        );
        Assert.NotEmpty(Fuzzer.Instrument(copy["Paxtor.dll"], static _ => true, Options.Value));

        Assert.Equal((0, "", ""), await ChildProcess.RunAsync(copy["Paxtor.Simulator.Tests"], "read", "processes"));
    }
}
