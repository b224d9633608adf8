using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Values, such as a tenant or a user, that flow with calls, one-way messages and streams: from the caller to the
/// actor's method, and on to the actors that it calls, on any node. They never flow back. A queued job keeps the values
/// of its enqueue for each of its attempts.
/// </summary>
/// <remarks>
/// The values are async-local: a change reaches the code that the current method calls afterwards, but not the caller
/// of an async method. Timers, reminders and <see cref="IProcessStart.OnStartAsync"/> begin with none. Keys are case
/// sensitive. Any member of the cluster can send any values.
/// </remarks>
// The prefix keeps programs compiling that import a RequestContext of their own.
public static class PaxtorRequestContext
{
    /// <summary>A snapshot of the current values.</summary>
    public static IReadOnlyDictionary<string, string> Entries => (CallContext.Current ?? CallContext.Empty).Values;

    /// <summary>Returns the value of a key, or null if it has none.</summary>
    /// <param name="key">The key.</param>
    public static string? Get(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return Entries.GetValueOrDefault(key);
    }

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value. Null removes the key.</param>
    /// <exception cref="LimitReachedException">
    /// There would be more than 64 keys, or more than 8 KiB of keys and values in UTF-8. Nothing is changed.
    /// </exception>
    public static void Set(string key, string? value)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (!string.Equals(Get(key), value, StringComparison.Ordinal))
            CallContext.Current = (CallContext.Current ?? CallContext.Empty).With(key, value);
    }

    /// <summary>Removes a key.</summary>
    /// <param name="key">The key.</param>
    /// <returns>Whether it had a value.</returns>
    public static bool Remove(string key)
    {
        if (Get(key) is null)
            return false;
        Set(key, null);
        return true;
    }

    /// <summary>Removes all keys.</summary>
    public static void Clear()
    {
        if (CallContext.Current is { } current)
            CallContext.Current = current.WithoutValues();
    }
}
