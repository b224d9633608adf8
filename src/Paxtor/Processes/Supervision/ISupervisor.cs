namespace Paxtor;

/// <summary>The contract for managing a <see cref="Supervisor"/> and its children from any node.</summary>
/// <remarks>
/// Get a proxy with <see cref="IProcesses.Get"/>. Calls wait for children to start or stop, so allow a long enough
/// timeout.
/// </remarks>
[ProcessContract("paxtor.supervisor")]
public interface ISupervisor
{
    /// <summary>Adds a child after the existing ones and starts it.</summary>
    /// <remarks>
    /// The supervisor discards a child that fails to start, and a temporary child that exits normally while starting.
    /// If a running child has the same key, the result is <see cref="StartAnswerKind.AlreadyStarted"/>. If a stopped
    /// child has it, the start fails; restart or delete that child.
    /// </remarks>
    /// <param name="child">The child. For a delegate use <see cref="SupervisionExtensions.StartChildAsync"/>.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a start in progress.</param>
    ValueTask<StartAnswer> StartChildAsync(ChildSpec child, CancellationToken cancellationToken = default);

    /// <summary>Stops a child. Unless it is temporary, the supervisor keeps its specification for a restart.</summary>
    /// <param name="key">The child's key.</param>
    /// <returns>False if there is no such child.</returns>
    ValueTask<bool> TerminateChildAsync(string key);

    /// <summary>Starts a stopped child. Returns a failure if the child does not exist or is being restarted.</summary>
    /// <param name="key">The child's key.</param>
    ValueTask<StartAnswer> RestartChildAsync(string key);

    /// <summary>Removes a stopped child.</summary>
    /// <param name="key">The child's key.</param>
    /// <returns>False if the child does not exist, is running, or is being restarted.</returns>
    ValueTask<bool> DeleteChildAsync(string key);

    /// <summary>Returns the children in the order in which they are started.</summary>
    ValueTask<SupervisedChildren> GetChildrenAsync();

    /// <summary>
    /// Stops the supervisor, which stops its children in reverse order. Completes before they have exited.
    /// </summary>
    ValueTask StopAsync();
}
