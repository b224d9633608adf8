using System.Diagnostics.Tracing;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Lists the switches of <see cref="AppContext"/>, also those that code has set. .NET has no method for that, but its
/// event source reports them all to each new listener, on the thread that enables it.
/// </summary>
internal sealed class SwitchListener : EventListener
{
    private const EventKeywords AppContextKeyword = (EventKeywords)1;

    private readonly int thread = Environment.CurrentManagedThreadId;
    private readonly Dictionary<string, bool> switches = new(StringComparer.Ordinal);

    /// <summary>Finds none in a program that has turned <c>EventSourceSupport</c> off.</summary>
    public static Dictionary<string, bool> ReadAll()
    {
        using SwitchListener listener = new();
        if (EventSource.GetSources().FirstOrDefault(static s => s.Name == "System.Runtime") is { } runtime)
            listener.EnableEvents(runtime, EventLevel.Informational, AppContextKeyword);
        return listener.switches;
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        // A switch that both the configuration and code have set is reported twice, so its value is read anew.
        if (
            thread == Environment.CurrentManagedThreadId
            && eventData is { EventName: "LogAppContextSwitch", Payload: [string name, ..] }
            && AppContext.TryGetSwitch(name, out bool isOn)
        )
            switches[name] = isOn;
    }
}
