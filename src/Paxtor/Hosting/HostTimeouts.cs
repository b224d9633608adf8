using Microsoft.Extensions.Options;

namespace Paxtor.Hosting;

/// <summary>The time limits in <c>HostOptions</c>. Null where there is none.</summary>
internal sealed record HostTimeouts(TimeSpan? Startup, TimeSpan? Shutdown)
{
    /// <summary>.NET's default, which stands in for no limit: a run that waits for its token must get it.</summary>
    private static readonly TimeSpan UsualShutdown = TimeSpan.FromSeconds(30);

    /// <summary>A node needs about this long to hand over, however impatient its host is.</summary>
    private static readonly TimeSpan ShortestStop = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan UsualAnswer = TimeSpan.FromSeconds(2);

    /// <summary>How long a start waits for an answer of the cluster, which may have no quorum.</summary>
    public TimeSpan Answer => Startup is { } limit && limit / 4 < UsualAnswer ? limit / 4 : UsualAnswer;

    /// <summary>Reads them by name, since this package refers only to the host's abstractions.</summary>
    public static HostTimeouts Read(IServiceProvider? services)
    {
        const string Host = "Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting";
        const string Options = $"Microsoft.Extensions.Options.IOptions`1[[{Host}]], Microsoft.Extensions.Options";
        if (Type.GetType(Options) is not { } type || services?.GetService(type) is not IOptions<object> host)
            return new HostTimeouts(null, null);
        return new HostTimeouts(
            Limit(Type.GetType(Host)?.GetProperty("StartupTimeout")?.GetValue(host.Value)),
            Limit(Type.GetType(Host)?.GetProperty("ShutdownTimeout")?.GetValue(host.Value))
        );
    }

    /// <summary>Returns how long running work may go on after the shutdown has begun, before it is cancelled.</summary>
    public TimeSpan FinishTime(PaxtorOptions options)
    {
        TimeSpan ofHost = (Shutdown ?? UsualShutdown) * 2 / 3;
        TimeSpan? ofNode = options.ChosenStopTimeout / 4;
        return ofNode < ofHost ? ofNode.Value : ofHost;
    }

    /// <summary>Returns the node's stop timeout: the setting, or else its default within the host's limit.</summary>
    public TimeSpan StopTimeout(PaxtorOptions options)
    {
        if (options.ChosenStopTimeout is not null || Shutdown is not { } limit || limit > options.StopTimeout)
            return options.StopTimeout;
        return limit > ShortestStop ? limit : ShortestStop;
    }

    private static TimeSpan? Limit(object? value) => value is TimeSpan time && time >= TimeSpan.Zero ? time : null;
}
