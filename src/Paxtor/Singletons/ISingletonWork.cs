namespace Paxtor.Hosting;

/// <summary>The ways in which the work of a tenure can end.</summary>
internal enum TenureEndKind
{
    /// <summary>The work returned.</summary>
    Completed,

    /// <summary>The work was stopped, or the ownership was lost.</summary>
    Stopped,

    /// <summary>The work threw.</summary>
    Faulted,

    /// <summary>An operator cancelled the run.</summary>
    Cancelled,
}

/// <summary>The end of the work of a tenure. None of its code runs any more.</summary>
/// <param name="Kind">The way in which it ended.</param>
/// <param name="Error">The exception, if it threw.</param>
internal readonly record struct TenureEnd(TenureEndKind Kind, Exception? Error = null);

/// <summary>
/// The work of a singleton, which runs during each tenure. It must react to <see cref="SingletonTenure.Lost"/> itself.
/// </summary>
internal interface ISingletonWork
{
    /// <summary>Begins a tenure and returns at once. On the loop. The last tenure has ended.</summary>
    /// <param name="tenure">The tenure.</param>
    /// <param name="ended">Must be called once, on any thread, when none of the work runs any more.</param>
    void Begin(SingletonTenure tenure, Action<TenureEnd> ended);

    /// <summary>Ends the current work and all work that begins later, because the node stops. Thread-safe.</summary>
    void Stop();
}
