using System.Text.Json.Nodes;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Loop;
using Paxtor.Sessions;
using ChildProcess = Paxtor.Tests.ChildProcess;

namespace Paxtor.Cli.Tests.Commands;

[Trait("Run", "Full")]
public sealed class SlowMethodTests
{
    [Fact]
    public async Task Names_ShowsTheMethodThatANodeReports_WithItsAge()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Quorum);
        PaxtorOptions options = engine.ClientOptions("host");
        options.Processes.Add<Sleeper>();
        await using PaxtorNode node = await PaxtorNode.StartAsync(options);
        await node.Names.Get<ISleeper>("awake").WhoAsync();
        Pid pid = await node.Names.Get<ISleeper>("asleep").WhoAsync();
        Assert.DoesNotContain("SLOW METHOD", await NamesAsync());

        // The node would report it only after 30 s, and would withdraw this one at its next look.
        SlowMethod method = new(pid.Number, "sleeper.SleepAsync", DateTimeOffset.UtcNow.AddHours(-2));
        SessionManager sessions = node.LockService!.Sessions;
        string table = await Wait.ForAsync(() => ReportedAsync(), static text => text.Contains("SLOW METHOD"));
        string json = await Wait.ForAsync(() => ReportedAsync("--json"), static text => text.Contains("SleepAsync"));

        Assert.Matches("\"asleep\".* sleeper.SleepAsync, for 2h0", table);
        Assert.DoesNotMatch("\"awake\".*SleepAsync", table);
        Assert.Equal(
            [method.Name, null],
            JsonNode.Parse(json)!.AsArray().Select(static name => (string?)name!["slowMethod"]?["name"])
        );

        async Task<string> ReportedAsync(params string[] words)
        {
            await node.Started.Loop.RunOnLoopAsync(() =>
            {
                sessions.Record = sessions.Record with { SlowMethods = [method] };
            });
            return await NamesAsync(words);
        }

        async Task<string> NamesAsync(params string[] words) =>
            (await ChildProcess.RunAsync("Paxtor.Cli", ["names", .. words, .. engine.Arguments])).Output;
    }
}

[ProcessContract("sleeper")]
public interface ISleeper
{
    ValueTask<Pid> WhoAsync();
}

[Process("sleeper")]
public sealed class Sleeper(ProcessContext context) : ISleeper
{
    public ValueTask<Pid> WhoAsync() => new(context.Self);
}
