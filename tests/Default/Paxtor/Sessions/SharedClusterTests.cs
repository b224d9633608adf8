using Paxtor.Node;
using Paxtor.Sessions;
using Paxtor.Tests.Hosting;
using Paxtor.Transport;

namespace Paxtor.Tests.Sessions;

/// <summary>A developer's node gets the long lease for breakpoints only in a cluster on its own machine.</summary>
public sealed class SharedClusterTests
{
    [Theory]
    [InlineData("localhost,127.0.0.1,::1,db.localhost", null, true)]
    [InlineData("", null, true)] // a Unix socket
    [InlineData("db.example", null, false)]
    [InlineData("localhost,192.0.2.1", null, false)]
    [InlineData("db.example", true, true)]
    public void StoreOnAnotherMachine_TurnsItOff_UnlessItIsSet(string hosts, bool? setting, bool isOn)
    {
        PaxtorOptions options = new()
        {
            IsDevelopment = true,
            IsDebugged = true,
            SurvivePauses = setting,
        };
        string[] servers = hosts.Split(',', StringSplitOptions.RemoveEmptyEntries);
        PauseSetting read = PauseSetting.Read(options, isSingle: false, servers, AccessRole.Operator, TimeSpan.Zero);
        Assert.Equal(isOn ? PauseSetting.LongestPause : TimeSpan.Zero, read.Allowance);
    }

    /// <summary>The voter has the loopback address, as it would behind a tunnel.</summary>
    [Theory]
    [InlineData("web@localhost", true)]
    [InlineData("web@staging.example", false)]
    public async Task NodeOfAnotherMachine_ShortensTheLease(string other, bool survives)
    {
        await using TestVoter voter = new();
        await voter.StartAsync();
        PaxtorOptions options = new() { Name = other };
        voter.Configure(options);
        await using PaxtorNode earlier = await PaxtorNode.StartAsync(options);
        await (await earlier.Locks.AcquireAsync("a").WaitAsync(Wait.Limit)).DisposeAsync();

        (options.Name, options.IsDevelopment, options.IsDebugged) = (null, true, true);
        TestLog log = new();
        await using PaxtorNode laptop = await PaxtorNode.StartAsync(options, log);
        await using LockHandle held = await laptop.Locks.AcquireAsync("a").WaitAsync(Wait.Limit);

        SessionManager sessions = laptop.LockService!.Sessions;
        Assert.Equal(survives ? PauseSetting.LongestPause : TimeSpan.Zero, sessions.Valid!.LeaseExtension);
        Assert.Equal(survives, sessions.Record.Process.Length > 0);
        if (!survives)
            await log.UntilAsync($"shares its cluster with {other}");
        await Wait.UntilAsync(() =>
            earlier.Runtime!.Services.Members!.AllSessions.Count(m => m.Name == laptop.Name) == 1
        );
    }
}
