namespace Paxtor.Hosting;

/// <summary>Holds back a node's singletons, queues and actors until it may run them. Thread-safe.</summary>
#pragma warning disable CA1001 // The source has no timer.
internal sealed class WorkGate
#pragma warning restore CA1001
{
    private readonly CancellationTokenSource opened = new();
    private readonly TaskCompletionSource<string?> check = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock gate = new();
    private volatile bool hasHostStarted;
    private bool isAccepted;

    /// <summary>
    /// Signals that all hosted services have started, and that the work does not belong to another application.
    /// </summary>
    public CancellationToken Opened => opened.Token;

    /// <summary>Completes with the answer of the cluster: why the work is refused, or null.</summary>
    public Task<string?> Refusal => check.Task;

    public bool HasHostStarted => hasHostStarted;

    public void OnHostStarted()
    {
        hasHostStarted = true;
        OpenIfReady();
    }

    public void OnChecked(string? refusal)
    {
        lock (gate)
            isAccepted = refusal is null;
        OpenIfReady();
        check.SetResult(refusal);
    }

    private void OpenIfReady()
    {
        lock (gate)
        {
            if (!hasHostStarted || !isAccepted)
                return;
        }

        opened.Cancel();
    }
}
