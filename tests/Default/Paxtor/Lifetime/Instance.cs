using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>One instance of an application: a host whose node is a client of a <see cref="TestVoter"/>.</summary>
internal sealed class Instance : IAsyncDisposable
{
    private readonly TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Instance(TestVoter voter, Desk desk, Action<IServiceCollection> add, params (string, string)[] settings)
    {
        HostApplicationBuilder builder = TestHost.Builder([("Paxtor:Listen", "127.0.0.1:0"), .. settings]);
        builder.AddPaxtor(o =>
        {
            voter.Configure(o);
            // Owners have two fifths of it to stop.
            o.SessionMargin = TimeSpan.FromSeconds(settings.Contains(ShortMargin) ? 1 : 25);
            o.SessionGrace ??= TimeSpan.Zero;
            o.OnFatal = e => fatal.TrySetResult(e);
        });
        builder.Services.AddSingleton(desk).Configure<HostOptions>(static o => o.ShutdownTimeout = Wait.Limit);
        builder.Services.AddHealthChecks().AddPaxtor();
        add(builder.Services);
        Host = builder.Build();
    }

    /// <summary>For tests that wait until the margin has passed.</summary>
    public static (string, string) ShortMargin => ("Paxtor:SessionMargin", "1s");

    public IHost Host { get; }

    public PaxtorNode Node => Host.Services.GetRequiredService<PaxtorNode>();

    public TestLog Log => Host.Services.GetRequiredService<TestLog>();

    /// <summary>Completes where the process would be terminated.</summary>
    public Task<Exception> Fatal => fatal.Task;

    public IClerk Clerk(string key) => Node.Names.Get<IClerk>(key, new CallOptions { Timeout = Wait.Limit });

    public async Task<Instance> StartAsync()
    {
        await Host.StartAsync();
        await UntilSeesAsync(this, takesWork: true);
        return this;
    }

    public Task UntilSeesAsync(Instance other, bool takesWork) =>
        Wait.UntilAsync(() => Node.Members.Any(m => m.Name == other.Node.Name && m.KeepsOutNames != takesWork));

    /// <summary>Loses the session as an outage does, but with a store that answers.</summary>
    public void LoseSession() => Node.LockService!.Sessions.Lose(Node.LockService.Sessions.Valid!);

    public ValueTask DisposeAsync() => ((IAsyncDisposable)Host).DisposeAsync();
}
