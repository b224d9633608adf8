using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>
/// Starts the processes of names that have a reminder and do not run. Each node that declares a class with reminders
/// looks for due ones once a second. <see cref="RendezvousHash"/> chooses the member that starts the process.
/// </summary>
/// <remarks>
/// As with permanent names, the choice only avoids useless starts, because the claim decides. The key that wakes a name
/// moves when the process has handled the reminder. Until then the start is repeated, after longer and longer pauses.
/// </remarks>
[OnLoop]
internal sealed class ReminderWaker(NameService service) : IDisposable
{
    private const int PageKeys = 500;

    /// <summary>The number of starts that this node runs at the same time.</summary>
    private const int MaxStarting = 256;

    private static readonly Backoff StartBackoff = Backoff.FromSeconds(1, 30);

    /// <summary>The time that each member waits for the member before it to start a name.</summary>
    private const long RankPauseMs = 1_500;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The names that are due, as of the last reading.</summary>
    private Dictionary<StoreKey, Waking> waking = [];
    private readonly LoopAutoResetEvent wake = new(service.Loop);
    private readonly LoopAutoResetEvent startEnded = new(service.Loop);
    private int starting;
    private bool closed;

    private EventLoop Loop => service.Loop;

    /// <summary>Begins to look for due reminders. Needs no quorum.</summary>
    /// <param name="delay">
    /// The pause before the first look. After a restart of the whole cluster, other nodes need it to join.
    /// </param>
    public void Start(TimeSpan delay)
    {
        ProcessDeclarations declarations = service.Runtime.Declarations;
        if (
            declarations.HostsNames
            && declarations.All.Any(static d => typeof(IReminderHandler).IsAssignableFrom(d.Type))
        )
            LoopTasks.Run(Loop, RunAsync(delay));
    }

    public void Dispose()
    {
        closed = true;
        wake.Set();
    }

    private async ValueTask RunAsync(TimeSpan delay)
    {
        await wake.WaitAsync(delay);
        while (!closed)
        {
            try
            {
                if (service.Host.TakesWork)
                    await CheckAsync();
            }
            catch (StoreException e) when (StoreErrors.MayPass(e))
            {
                // The next look comes soon.
            }

            await wake.WaitAsync(Interval);
        }
    }

    private async ValueTask CheckAsync()
    {
        long now = Loop.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Dictionary<StoreKey, Waking> seen = [];
        KeyRange? range = KeyRange.Between(StateKeys.Wakes, StateKeys.WakeAt(now + 1));
        while (range is { } rest && !closed)
        {
            StorePage page = await StorePage.ReadAsync(service.Store, rest, PageKeys);
            foreach (KeyValue item in page.Items)
            {
                Waking name = seen[item.Key] = waking.GetValueOrDefault(item.Key) ?? new Waking();
                if (IsOurs(item, name, now) is not { } request)
                    continue;
                name.NotBeforeMs = now + (long)StartBackoff.Delay(name.Starts++).TotalMilliseconds;
                name.IsStarting = true;
                while (starting >= MaxStarting)
                    await startEnded.WaitAsync();
                starting++;
                LoopTasks.Run(Loop, StartAsync(name, request));
            }

            range = page.Rest;
        }

        waking = seen;
    }

    /// <summary>Returns the start of a name, if this node should start it now.</summary>
    private StartNameRequest? IsOurs(KeyValue item, Waking name, long now)
    {
        if (name.IsStarting || now < name.NotBeforeMs)
            return null;
        try
        {
            NamedProcessSpec spec = NamedProcessSpecCodec.Read(item.Value.Span);
            // A permanent name runs anyway. If it was removed, its reminders wait for its next use.
            if (
                spec.Restart == NameRestart.Permanent
                || service.Versions.Rank(spec.Key, spec.Class, ClassVersion.ReminderMethod, []) is not { } rank
                || now < StateKeys.TimeOfWake(item.Key) + (rank * RankPauseMs)
            )
                return null;
            StartNameRequest request = new()
            {
                Key = spec.Key,
                Class = spec.Class,
                Restart = spec.Restart ?? NameRestart.Temporary,
                Arguments = spec.Write(service.Runtime.Serializer),
                OnLost = spec.Options.ChosenOnLost,
                StartTimeout = spec.Options.StartTimeout,
                IdleTimeout = spec.IdleTimeout,
                IsRestart = true,
                IsLastResort = service.Members.KeepsOutNames(service.Node),
            };
            // The program may declare other options than the one that has set the reminder.
            return request with { IsAsDeclared = request.IsOfClass };
        }
        catch (WireFormatException e)
        {
            service.ForeignRecords.PassedOver(item.Key, e.Message);
            return null;
        }
    }

    private async ValueTask StartAsync(Waking name, StartNameRequest request)
    {
        try
        {
            StartNameReply reply = await service.Host.StartAsync(request);
            if (reply.Text.Length > 0)
                LogFailure(name, request, reply.Text);
        }
        catch (PaxtorException e)
        {
            LogFailure(name, request, e.Message);
        }
        finally
        {
            name.IsStarting = false;
            starting--;
            startEnded.Set();
        }
    }

    private void LogFailure(Waking name, StartNameRequest request, string reason) =>
        NameLogMessages.NotWoken(service.Log, request.Key, StartBackoff.Delay(name.Starts - 1), reason);

    /// <summary>A name that is due.</summary>
    private sealed class Waking
    {
        public bool IsStarting;
        public int Starts;

        /// <summary>The time of the next start, in milliseconds since 1970.</summary>
        public long NotBeforeMs;
    }
}
