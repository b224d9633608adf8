using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Paxtor.Node;

namespace Paxtor.Tests.Hosting;

/// <summary>A node that is set up by <c>ConnectionStrings:paxtor</c>.</summary>
public sealed class ConnectionStringTests
{
    private const string Key = "ConnectionStrings:paxtor";
    private const string Voters = "v1@127.0.0.1:1,v2@127.0.0.1:2,v3@old=127.0.0.1:3";

    [Theory]
    [InlineData($"Quorum={Voters};Cluster=shop;Locks:SlowWait=5s")]
    [InlineData($" quorum = {Voters} ; CLUSTER='shop'; Locks__SlowWait=5s;\r")]
    [InlineData($"\"Cluster=shop;Locks:SlowWait=5s;Quorum={Voters}\"")]
    [InlineData($"{Voters};Cluster=shop;Locks:SlowWait=5s")]
    [InlineData($"Cluster=first;;\nQuorum=\"{Voters}\" ;\nLocks:SlowWait=5s;Cluster=shop")]
    public void Settings_OverrideTheSection_AndKeepItsOthers(string text)
    {
        NodeSettings settings = Read(
            (Key, text),
            ("Paxtor:Quorum:0", "n9@127.0.0.1:9"),
            ("Paxtor:Cluster", "other"),
            ("Paxtor:Locks:MaxKeyBytes", "99")
        );
        Assert.Equal(["v1@127.0.0.1", "v2@127.0.0.1", "v3@old"], settings.Voters.Select(static v => v.Name));
        Assert.Equal((Key, "shop"), (settings.Origin.Source, settings.Cluster));
        Assert.Equal(
            (TimeSpan.FromSeconds(5), 99),
            (settings.Options.Locks.SlowWait, settings.Options.Locks.MaxKeyBytes)
        );
        Assert.Empty(settings.Warnings);
        Assert.Null(settings.Listen);
    }

    /// <summary>In Development, a node without voters would be a cluster by itself.</summary>
    [Theory]
    [InlineData($"Quroum={Voters}", "Did you mean 'Quorum'?")]
    [InlineData("Quorum=;Secret=hunter2", "has no voters")]
    [InlineData("Quorum='';Secret=hunter2", "has no voters")]
    [InlineData("Quorum=,,;Secret=hunter2", "has no voters")]
    [InlineData($"Paxtor__Quorum={Voters}", "has no voters")]
    [InlineData($"Secret=hunter2,Quorum={Voters}", "has no voters")]
    [InlineData($"Quorum={Voters},Secret=hunter2", "Separate settings with ';'")]
    [InlineData($"Quorum='{Voters};Secret=hunter2'", "outside the quotes")]
    [InlineData($"Quorum={Voters}\nSecret=hunter2", "Separate settings with ';'")]
    [InlineData($"Cluster=shop Quorum={Voters}", "Separate settings with ';'")]
    [InlineData($"Quorum={Voters};hunter2;Cluster=shop", "is malformed")]
    [InlineData($"Quorum={Voters};Found=", "true or false")]
    [InlineData($"Quorum={Voters};Secrte=hunter2", "Did you mean 'Secret'?")]
    [InlineData($"Quorum={Voters};hunter2", "is malformed")]
    [InlineData($"Quorum={Voters};Secret='hunter2", "is malformed")]
    [InlineData("Quorum=v1@127.0.0.1", "name@host:port")]
    [InlineData($"Quorum={Voters};Etcd:Endpoints=http://localhost:1", "Remove one")]
    public void WrongString_IsNamedWithItsRemedy_AndWithoutItsSecret(string text, string remedy)
    {
        string message = Assert.Throws<OptionsValidationException>(() => Read((Key, text))).Message;
        Assert.Contains(Key, message, StringComparison.Ordinal);
        Assert.Contains(remedy, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=db;Database=paxtor;Password=a@b:1")]
    [InlineData("postgres://me:secret@db:5432/paxtor")]
    [InlineData("db:6379,ssl=true")]
    public void StringOfADatabase_IsIgnored_WithAWarning(string text)
    {
        NodeSettings settings = Read((Key, text));
        Assert.Contains("ignores ConnectionStrings:paxtor", Assert.Single(settings.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'a;''b'", "a;'b")]
    [InlineData("\"a;\"\"b'\"", "a;\"b'")]
    [InlineData("'a, b=c'", "a, b=c")]
    [InlineData(" =a=b ", "=a=b")]
    public void Value_IsQuotedAsInAdoNet(string written, string value) =>
        Assert.Equal(value, Read((Key, $"Zone={written};Quorum={Voters}")).Zone);

    [Theory]
    [InlineData("Quorum=zk1,zk2;Port=2181;Password=hunter2")]
    [InlineData("etcd=http://localhost:1,Password=hunter2")]
    [InlineData($"{Voters};hunter2")]
    [InlineData("Quorum=other@localhost:1;Zoen=west")]
    [InlineData("Qourum='other@localhost:1'")]
    [InlineData("Zone=west;Quorum=")]
    [InlineData("Etcd:Endpoints=http://localhost:1;Zoen=west")]
    public void UnusableString_IsAnError_EvenIfOtherSettingsNameTheVoters(string text)
    {
        string error = Assert
            .Throws<OptionsValidationException>(() => Read((Key, text), ("Paxtor:Quorum", Voters)))
            .Message;
        Assert.Matches($"{Key}.*rename it", error);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Fact]
    public void SurvivePauses_OfTheSection_Wins() =>
        Assert.Equal(
            PauseSetting.Off,
            Read((Key, $"Quorum={Voters};SurvivePauses=true"), ("Paxtor:SurvivePauses", "false")).Pauses
        );

    [Fact]
    public void VotersThatTheCodeAddsAgain_AreRefused_WithBothSources()
    {
        using IHost host = TestHost.Builder((Key, Voters)).AddPaxtor(static o => o.Quorum.Add(Voters)).Build();
        Assert.Matches(
            $"twice.*from {Key} and code",
            Assert.Throws<OptionsValidationException>(host.Services.GetRequiredService<ILocks>).Message
        );
    }

    [Fact]
    public void NamedNode_ReadsItsOwnString()
    {
        HostApplicationBuilder builder = TestHost.Builder(
            ("ConnectionStrings:orders", $"Quorum={Voters}"),
            (Key, "Quorum=v9@127.0.0.1:9")
        );
        using IHost host = builder.AddPaxtor().AddPaxtor("orders").Build();
        IOptionsMonitor<PaxtorOptions> options = host.Services.GetRequiredService<IOptionsMonitor<PaxtorOptions>>();
        Assert.Equal([Voters], options.Get("orders").Quorum);
        Assert.Equal(["v9@127.0.0.1:9"], options.CurrentValue.Quorum);
    }

    [Fact]
    public async Task IdenticalReplicas_CallEachOthersActors()
    {
        await using PaxtorNode voter = await PaxtorNode.StartAsync(
            new PaxtorOptions
            {
                Name = "v1@127.0.0.1",
                Quorum = { "single" },
                Listen = "127.0.0.1:0",
                Durability = DurabilityMode.Memory,
            }.Patient()
        );
        using IHost first = Replica();
        using IHost second = Replica();
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        INames[] names = [first.Services.GetRequiredService<INames>(), second.Services.GetRequiredService<INames>()];
        CallOptions patient = new() { Timeout = Wait.Limit };
        Pid[] seen = await Task.WhenAll(names.Select(n => n.Get<IReplicated>("one", patient).WhoAsync().AsTask()));
        Assert.Equal(seen[0], seen[1]);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());

        IHost Replica()
        {
            HostApplicationBuilder builder = TestHost.Builder((Key, $"Quorum=v1@{voter.LocalEndPoint}"));
            builder.AddPaxtor(static o => o.Patient()).Services.AddProcess<Replicated>();
            return builder.Build();
        }
    }

    private static NodeSettings Read(params (string Key, string Value)[] settings)
    {
        using TempFolder root = new();
        using IHost host = TestHost.Builder("Development", root.Path, settings).AddPaxtor().Build();
        return NodeSettings.Read(host.Services.GetRequiredService<IOptions<PaxtorOptions>>().Value);
    }
}

[ProcessContract("replicated")]
public interface IReplicated
{
    ValueTask<Pid> WhoAsync();
}

[Process("replicated")]
public sealed class Replicated(ProcessContext context) : IReplicated
{
    public ValueTask<Pid> WhoAsync() => new(context.Self);
}
