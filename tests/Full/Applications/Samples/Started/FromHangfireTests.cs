namespace Samples.Tests.Started;

/// <summary>The sample that enqueues method calls, in Development and without any settings.</summary>
public sealed class FromHangfireTests
{
    [Fact]
    public async Task MethodCalls_RunForTheirTenant_AndTheDeclaredOneRecurs()
    {
        using Sample sample = new();
        string url = sample.FreePorts("http://localhost:5120");
        using HttpClient http = new() { BaseAddress = new Uri(url) };
        await using ChildProcess program = sample.Start(
            "FromHangfire",
            ["--environment", "Development", "--urls", url]
        );
        await program.LineAsync(static line => line.Contains("Application started"));

        (await http.PostAsync("/acme/users/ada", null)).EnsureSuccessStatusCode();
        HashSet<string> missing = ["Sent Welcome to ada of acme", "Sent Tips to ada of acme", "older than 30 days"];
        while (missing.Count > 0)
        {
            string line = await program.LineAsync(line => missing.Any(line.Contains));
            missing.RemoveWhere(line.Contains);
        }

        program.Signal(Signals.SIGTERM);
        Assert.Equal(0, (await program.EndAsync()).Code);
    }
}
