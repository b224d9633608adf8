using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>The commands of operators: sends them to other nodes, and carries out those for this one.</summary>
/// <remarks>
/// The node that has the lock or the names carries a command out, since only it can end the work under them first. A
/// node that does not listen has connections only to voters. So a command that cannot be sent directly is passed on by
/// another node.
/// </remarks>
/// <param name="services">The services of this node.</param>
/// <param name="loop">The loop of this node.</param>
/// <param name="node">The name of this node.</param>
/// <param name="access">What the credential of this node allows.</param>
/// <param name="timeToLive">The time to live of sessions.</param>
[OnLoop]
internal sealed class NodeCommands(
    NodeServices services,
    EventLoop loop,
    string node,
    PeerAccess access,
    TimeSpan timeToLive
) : INodeCommands
{
    private Remoting Remoting => services.Remoting!;

    private LockService Locks => services.LockService;

    private NameEvacuation Evacuation => services.Names!.Evacuation;

    /// <summary>See <see cref="ClusterAdmin.ReleaseLockAsync"/>.</summary>
    public async ValueTask<bool> ReleaseLockAsync(LockKey key, long token)
    {
        CheckAccess();
        if (await Locks.FindEntryAsync(key, token) is not { } entry)
            return false;
        string owner = LockQueueRecord.Decode(entry).Pid.Node;
        CommandResult? result = null;
        try
        {
            result = await SendAsync(
                new OperatorCommand(NodeCommandKind.ReleaseLock, owner, node, key, token),
                timeToLive
            );
        }
        catch (CallInterruptedException)
        {
            // The node has ended, perhaps because its owner requires that. The lock is free when its session has ended.
        }
        catch (NodeUnreachableException e)
        {
            if (await Locks.FindEntryAsync(key, token) is null)
                return true;
            throw new NodeUnreachableException(
                $"{owner}, the node of the lock's owner, was not asked to release {key}. {e.Message} If the node is "
                    + $"down, its session expires within {timeToLive.TotalSeconds} s, which releases the lock."
            );
        }

        await WaitForRemovalAsync(key, token, owner);
        return result is not { Outcome: CommandOutcome.Nothing };
    }

    /// <summary>See <see cref="ClusterAdmin.MoveNamesAsync"/>.</summary>
    public async ValueTask<int> MoveNamesAsync(string from)
    {
        CheckAccess();
        Member member = await FindMemberAsync(from);
        OperatorCommand command = new(NodeCommandKind.MoveNames, member.Name, node, default, 0);
        bool isBegun = false;
        while (true)
        {
            CommandResult result;
            try
            {
                // Another incarnation takes names again, and must not get the command.
                if (member.HasLeft)
                    throw new NodeUnreachableException("Its session is no longer valid.");
                result = await SendAsync(command, timeToLive);
            }
            catch (Exception e) when (e is CallInterruptedException || (e is NodeUnreachableException && isBegun))
            {
                throw new NodeUnreachableException(
                    $"{member.Name} exited or became unreachable while its actors were moving. The remaining actors "
                        + $"start on other nodes once its session expires. {e.Message}"
                );
            }

            if (result.Outcome != CommandOutcome.GoesOn)
                return result.Text.Length == 0
                    ? result.Count
                    : throw new ContractException($"{result.Count} actors have moved. {result.Text}");
            isBegun = true;
            command = command with { Kind = NodeCommandKind.WaitForNames };
        }
    }

    /// <summary>See <see cref="ClusterAdmin.TakeNamesAsync"/>.</summary>
    public async ValueTask TakeNamesAsync(string to)
    {
        CheckAccess();
        Member member = await FindMemberAsync(to);
        try
        {
            await SendAsync(new OperatorCommand(NodeCommandKind.TakeNames, member.Name, node, default, 0), timeToLive);
        }
        catch (CallInterruptedException e)
        {
            throw new NodeUnreachableException(
                $"{member.Name} may not have received the command. Retry it. {e.Message}"
            );
        }
    }

    /// <inheritdoc/>
    public void Serve(ReplyAddress address, ReadOnlySpan<byte> frame)
    {
        CommandFrame read = CommandFrame.Read(frame);
        if (Denial(address.Link.Access, address.Link.Name) is { } denial)
        {
            Reply(address, new CommandResult(CommandOutcome.Denied, denial));
            return;
        }

        OperatorCommand command = new(
            // A newer command must not be passed on without the fields that this node has skipped.
            Enum.IsDefined(read.Kind)
                ? read.Kind
                : NodeCommandKind.Unknown,
            read.Node,
            read.By,
            read.Key.IsEmpty ? default : new LockKey(read.Key.ToArray()),
            read.Token
        );
        LoopTasks.Run(loop, ServeAsync(address, command));
    }

    private async ValueTask ServeAsync(ReplyAddress address, OperatorCommand command)
    {
        CommandResult result;
        try
        {
            result =
                command.Node == node ? await RunAsync(command) : await RequestAsync(command.Node, command, timeToLive);
        }
        catch (NodeUnreachableException e)
        {
            result = new CommandResult(CommandOutcome.Unreachable, e.Message);
        }
        catch (ContractException e)
        {
            // The node that the command is for has not got it.
            result = new CommandResult(CommandOutcome.Unknown, e.Message);
        }
        catch (Exception e) when (e is PaxtorException or StoreException or TimeoutException or ObjectDisposedException)
        {
            result = new CommandResult(CommandOutcome.Failed, e.Message);
        }

        Reply(address, result);
    }

    /// <summary>Carries out a command on this node.</summary>
    private async ValueTask<CommandResult> RunAsync(OperatorCommand command)
    {
        switch (command.Kind)
        {
            case NodeCommandKind.ReleaseLock:
                bool found = await Locks.RevokeAsync(command.Key, command.Token, command.By);
                return new CommandResult(found ? CommandOutcome.Done : CommandOutcome.Nothing);
            case NodeCommandKind.MoveNames:
                Evacuation.Begin();
                goto case NodeCommandKind.WaitForNames;
            case NodeCommandKind.WaitForNames:
                return await Evacuation.WaitAsync(timeToLive / 2)
                    ? new CommandResult(CommandOutcome.Done, Evacuation.DescribeRest(), Evacuation.Moved)
                    : new CommandResult(CommandOutcome.GoesOn);
            case NodeCommandKind.TakeNames:
                Evacuation.End();
                return new CommandResult(CommandOutcome.Done);
            default:
                return new CommandResult(CommandOutcome.Unknown, $"{node} does not know this command. Upgrade it.");
        }
    }

    /// <summary>Has a command carried out by its node.</summary>
    /// <exception cref="NodeUnreachableException">The node did not get it.</exception>
    /// <exception cref="CallInterruptedException">The connection was lost. The node may have got it.</exception>
    /// <exception cref="TimeoutException">There was no reply in time.</exception>
    private async ValueTask<CommandResult> SendAsync(OperatorCommand command, TimeSpan timeout)
    {
        CommandResult result;
        if (command.Node == node)
        {
            result = await RunAsync(command);
        }
        else
        {
            try
            {
                result = await RequestAsync(command.Node, command, timeout);
            }
            catch (NodeUnreachableException)
            {
                if (await PassOnAsync(command, timeout) is not { } passed)
                    throw;
                result = passed;
            }
        }

        return result.Outcome switch
        {
            CommandOutcome.Denied => throw new AccessDeniedException(result.Text),
            CommandOutcome.Unknown => throw new ContractException(result.Text),
            CommandOutcome.Failed => throw new CallInterruptedException(
                new Pid(command.Node, 0, 0),
                ExitReason.Custom(result.Text)
            ),
            _ => result,
        };
    }

    /// <summary>Sends a command over another node. Returns null when none can reach the command's node.</summary>
    private async ValueTask<CommandResult?> PassOnAsync(OperatorCommand command, TimeSpan timeout)
    {
        string[] connected =
        [
            .. services
                .Members!.All.Select(static m => m.Name)
                .Where(m => m != node && m != command.Node && Remoting.LinkOf(m) is { Epoch: not 0 }),
        ];
        foreach (string other in connected)
        {
            try
            {
                CommandResult result = await RequestAsync(other, command, timeout);
                // A node with the credential of a member is denied what this node may do.
                if (result.Outcome is not (CommandOutcome.Unreachable or CommandOutcome.Denied))
                    return result;
            }
            catch (Exception e) when (e is NodeUnreachableException or ContractException)
            {
                // It has ended, or uses another serializer.
            }
        }

        return null;
    }

    private async ValueTask<CommandResult> RequestAsync(string to, OperatorCommand command, TimeSpan timeout)
    {
        CancellationToken left = services.Members!.Find(to)?.Left ?? CancellationToken.None;
        try
        {
            return await Remoting.RequestOnLoopAsync(
                to,
                command,
                command.Write,
                static (in ReplyFrame reply, NodeLink _) => CommandResult.Read(reply.Payload),
                timeout,
                left
            );
        }
        catch (OperationCanceledException)
        {
            throw new CallInterruptedException(new Pid(to, 0, 0), ExitReason.NoConnection);
        }
    }

    /// <summary>Waits until an entry is removed from the queue of a lock.</summary>
    private async ValueTask WaitForRemovalAsync(LockKey key, long token, string owner)
    {
        LoopAutoResetEvent timer = new(loop);
        RetryBackoff backoff = new(loop.Random);
        long until = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(timeToLive * 2);
        while (true)
        {
            try
            {
                if (await Locks.FindEntryAsync(key, token) is null)
                    return;
            }
            catch (NoQuorumException) when (loop.Time.GetTimestamp() < until)
            {
                // The removal waits for the quorum too.
            }

            if (loop.Time.GetTimestamp() >= until)
                throw new TimeoutException(
                    $"{owner} was asked to release the lock {key}, but it is still in the lock's queue after {timeToLive.TotalSeconds * 2} s."
                );
            await timer.WaitAsync(backoff.Next());
        }
    }

    /// <summary>Finds a member by its name, or by the part before the host.</summary>
    /// <exception cref="NodeUnreachableException">There is none, or more than one.</exception>
    private async ValueTask<Member> FindMemberAsync(string name)
    {
        MemberList members = services.Members!;
        LoopAutoResetEvent changed = new(loop);
        using IDisposable registration = members.Observe(changed.Set);
        long until = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(timeToLive);
        while (!members.IsLoaded)
        {
            try
            {
                // The list retries in silence. This read tells the caller of a denial or a missing quorum.
                await Locks.Store.CommitAsync(Transaction.Of(Operation.Get(WellKnownKeys.TokenBase)));
            }
            catch (NoQuorumException) when (loop.Time.GetTimestamp() < until)
            {
                // The node may still be connecting.
            }

            if (members.IsLoaded || loop.Time.GetTimestamp() >= until)
                break;
            await changed.WaitAsync(loop.Time.Until(until));
        }

        Member[] found =
        [
            .. members.All.Where(m => m.Name == name || m.Name.StartsWith($"{name}@", StringComparison.Ordinal)),
        ];
        return found switch
        {
            [var one] => one,
            [] => throw new NodeUnreachableException(
                $"No node named {name} has a session. Nodes with a session: "
                    + $"{string.Join(", ", members.All.Select(static m => m.Name))}."
            ),
            _ => throw new NodeUnreachableException(
                $"{name} is ambiguous: it matches {string.Join(" or ", found.Select(static m => m.Name))}. Use the "
                    + "full name."
            ),
        };
    }

    private void CheckAccess()
    {
        if (Denial(access, node) is { } denial)
            throw new AccessDeniedException(denial);
    }

    private static string? Denial(PeerAccess access, string node) =>
        access.Role == AccessRole.Operator
            ? null
            : $"'{node}' has the credential of a {access}, but only nodes with an operator credential may release the "
                + "locks of other owners and move actors.";

    private static void Reply(ReplyAddress address, CommandResult result)
    {
        ProtoWriter writer = new(128);
        result.Write(writer);
        address.Payload(writer.Written);
    }

    /// <summary>A command, as in <see cref="CommandFrame"/>.</summary>
    private sealed record OperatorCommand(NodeCommandKind Kind, string Node, string By, LockKey Key, long Token)
    {
        public void Write(ProtoWriter writer, RequestId id) =>
            new CommandFrame
            {
                Id = id,
                Kind = Kind,
                Node = Node,
                By = By,
                Key = Key.Encoded,
                Token = Token,
            }.Write(writer);

        /// <summary>Returns what is requested, for error messages.</summary>
        public override string ToString() =>
            Kind switch
            {
                NodeCommandKind.ReleaseLock => $"The release of the lock {Key}",
                NodeCommandKind.MoveNames => $"The command to move the actors of {Node}",
                _ => $"The command to {Node}",
            };
    }
}
