using Paxtor.Foundation.Loop;

namespace Paxtor.Testing;

/// <summary>
/// Keeps the asynchronous code of a test on the loop of a simulated node. Code after an await is posted there, on
/// whichever thread the awaited task completed. The code must not use <c>ConfigureAwait(false)</c>.
/// </summary>
internal sealed class SimulatedUserContext(SimulatedLoop loop) : OwnContext
{
    /// <summary>Takes the work in place of the loop, to simulate a starved thread pool.</summary>
    public Action<LoopItem>? Divert { get; set; }

    public override void Post(SendOrPostCallback d, object? state) => (Divert ?? loop.Post)(new Work(this, d, state));

    public override void Send(SendOrPostCallback d, object? state) =>
        throw new SimulationException("A synchronous wait for another loop would block the simulation.");

    public override SynchronizationContext CreateCopy() => this;

    private sealed class Work(SimulatedUserContext context, SendOrPostCallback callback, object? state) : LoopItem
    {
        public override void Run()
        {
            SetSynchronizationContext(context);
            try
            {
                callback(state);
            }
            finally
            {
                SetSynchronizationContext(null);
            }
        }
    }
}
