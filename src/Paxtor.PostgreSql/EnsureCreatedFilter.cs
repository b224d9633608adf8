using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Reflection;
using Paxtor.Foundation;

namespace Paxtor.PostgreSql;

/// <summary>
/// Hides Paxtor's tables from <c>EnsureCreated</c>, which does nothing if it finds any table. Thread-safe.
/// </summary>
/// <remarks>
/// <para>Unlike an interceptor, a diagnostic listener needs no reference to EF Core, and reaches every context.</para>
/// <para>It stops once no host holds it, and EF Core has run commands for a minute without <c>EnsureCreated</c>. The
/// host's start would be too early for a program that calls that in a background service or for its first request.
/// </para>
/// </remarks>
/// <param name="listenerName">The name of EF Core's listeners.</param>
/// <param name="time">The clock.</param>
internal sealed class EnsureCreatedFilter(string listenerName, TimeProvider time)
    : IObserver<DiagnosticListener>,
        IObserver<KeyValuePair<string, object?>>,
        IDisposable
{
    private const string Executing = "Microsoft.EntityFrameworkCore.Database.Command.CommandExecuting";
    private const string Condition = " AND cls.relname NOT SIMILAR TO 'paxtor[_](head|kv|leases|changes|state|fences)'";

    private static readonly TimeSpan SettleTime = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();

    /// <summary>Not under the gate, since .NET announces a listener under a lock that subscribing takes too.</summary>
    private readonly ConcurrentQueue<IDisposable> subscriptions = new();
    private IDisposable? allListeners;
    private PropertyInfo? command;
    private int holds;
    private long? firstCommandAt;

    public static EnsureCreatedFilter Shared { get; } =
        Unloading.Own(new EnsureCreatedFilter("Microsoft.EntityFrameworkCore", TimeProvider.System));

    /// <summary>Begins to observe commands, or begins the minute again.</summary>
    public void Install()
    {
        lock (gate)
        {
            firstCommandAt = null;
            allListeners ??= DiagnosticListener.AllListeners.Subscribe(this);
        }
    }

    /// <summary>Observes commands at least until <see cref="Release"/>.</summary>
    public void Hold()
    {
        lock (gate)
        {
            holds++;
            Install();
        }
    }

    public void Release()
    {
        lock (gate)
            holds--;
    }

    /// <summary>Stops observing, until the next <see cref="Install"/>.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            allListeners?.Dispose();
            allListeners = null;
            foreach (IDisposable subscription in subscriptions)
                subscription.Dispose();
            subscriptions.Clear();
        }
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name != listenerName)
            return;
        command = Type.GetType(
                "Microsoft.EntityFrameworkCore.Diagnostics.CommandEventData, Microsoft.EntityFrameworkCore.Relational"
            )
            ?.GetProperty("Command");
        subscriptions.Enqueue(value.Subscribe(this, static name => name == Executing));
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value.Key != Executing)
            return;
        if (
            command?.DeclaringType!.IsInstanceOfType(value.Value) == true
            && command.GetValue(value.Value) is DbCommand { CommandText: { } text } query
            && text.StartsWith("SELECT CASE WHEN COUNT(*) = 0 THEN FALSE ELSE TRUE END", StringComparison.Ordinal)
            && text.Contains("FROM pg_class AS cls", StringComparison.Ordinal)
            && text.EndsWith(')')
        )
        {
            query.CommandText += Condition;
            // Tests may delete and create their database again and again.
            Install();
        }
        else
            StopIfSettled();
    }

    public void OnCompleted() { }

    public void OnError(Exception error) { }

    private void StopIfSettled()
    {
        lock (gate)
        {
            if (holds > 0)
                return;
            firstCommandAt ??= time.GetTimestamp();
            if (time.GetElapsedTime(firstCommandAt.Value) >= SettleTime)
                Dispose();
        }
    }
}
