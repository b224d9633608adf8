using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Node;
using Paxtor.Transport;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

public sealed class GraceSettingTests
{
    [Theory]
    [InlineData("singleton", "SessionTimeToLive", "10s", 10)]
    [InlineData("actor", "SessionTimeToLive", "10s", 10)]
    [InlineData("fenced", "SessionTimeToLive", "10s", 0)]
    [InlineData("locks", "SessionTimeToLive", "10s", 0)]
    [InlineData("singleton", "OnLost", "Fence", 0)]
    [InlineData("actor", "OnLost", "Fence", 0)]
    [InlineData("actor", "OnLost", "FailFast", 10)]
    [InlineData("strict singleton", "OnLost", "Fence", 10)]
    [InlineData("strict actor", "OnLost", "Fence", 10)]
    [InlineData("singleton", "SessionTimeToLive", "2s", 0)]
    [InlineData("singleton", "SessionTimeToLive", "3597s", 3)]
    [InlineData("singleton", "SessionCrashDelay", "3590s", 0)]
    [InlineData("singleton", "SessionGrace", "0s", 0)]
    [InlineData("locks", "SessionGrace", "1500ms", 2)]
    public void Grace_LengthensOnlyTheLeasesThatNeedIt(string owner, string setting, string value, int seconds)
    {
        HostApplicationBuilder builder = Builder((Own, Shop), ($"Paxtor:{setting}", value));
        builder.AddPaxtor().UsePaxtorPostgreSql();
        if (owner == "actor")
            builder.Services.AddProcess<Replicated>();
        else if (owner == "strict actor")
            builder.Services.AddProcess<Replicated>(static o => o.OnLost = OnLost.FailFast);
        else if (owner == "singleton")
            builder.Services.AddClusterSingleton<Idle>("k");
        else if (owner != "locks")
            builder.Services.AddClusterSingleton<Idle>("k", o =>
                o.OnLost = owner == "fenced" ? OnLost.Fence : OnLost.FailFast
            );
        Assert.Equal(seconds, builder.Settings().Session.Grace.TotalSeconds);
    }

    [Theory]
    [InlineData("-00:00:01")]
    [InlineData("10")]
    public void Grace_OutOfRange_IsRefused(string value) =>
        Assert.Contains(
            "between zero and ten minutes",
            Builder((Own, Shop), ("Paxtor:SessionGrace", value)).AddPaxtor().UsePaxtorPostgreSql().Error()
        );

    /// <summary>The pause after a restore subtracts exactly this from a lease.</summary>
    [Fact]
    public void DebuggedMember_AddsAsMuchAsAnOperator()
    {
        PaxtorOptions options = new PaxtorOptions { SurvivePauses = true }.UsePostgreSql(Shop);
        Assert.Equal(
            PauseSetting.LongestPause,
            PauseSetting.Read(options, false, [], AccessRole.Member, TimeSpan.Zero).Allowance
        );
    }

    private sealed class Idle : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
