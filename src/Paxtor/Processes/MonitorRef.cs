namespace Paxtor;

/// <summary>
/// Identifies a monitor. <see cref="ProcessContext.Monitor"/> returns it, and <see cref="IDownHandler"/>
/// receives it.
/// </summary>
/// <param name="Number">The monitor's number, unique on the monitoring actor's node.</param>
public readonly record struct MonitorRef(long Number);
