namespace Samples.Tests.Started;

/// <summary>The sample of a job queue, in Development and without any settings.</summary>
public sealed class ExportsTests
{
    [Fact]
    public async Task Exports_Run_AndAScheduleSurvivesAKill()
    {
        using Sample sample = new();
        string url = sample.FreePorts("http://localhost:5110");
        using HttpClient http = new() { BaseAddress = new Uri(url) };
        await using (ChildProcess first = await StartAsync())
        {
            (await http.PostAsync("/acme/exports/csv", null)).EnsureSuccessStatusCode();
            await first.LineAsync(static line => line.Contains("Exported acme"));
            (await http.PutAsync("/initech/schedule?cron=*+*+*+*+*+*", null)).EnsureSuccessStatusCode();
            await first.KillAsync();
        }

        await using ChildProcess second = await StartAsync();
        await second.LineAsync(static line => line.Contains("Exported initech"));
        Assert.Equal("true", await (await http.DeleteAsync("/initech/schedule")).Content.ReadAsStringAsync());
        second.Signal(Signals.SIGTERM);
        Assert.Equal(0, (await second.EndAsync()).Code);

        async Task<ChildProcess> StartAsync()
        {
            ChildProcess program = sample.Start("Exports", ["--environment", "Development", "--urls", url]);
            await program.LineAsync(static line => line.Contains("Application started"));
            return program;
        }
    }
}
