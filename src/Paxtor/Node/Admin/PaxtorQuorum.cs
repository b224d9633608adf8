using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Wire;
using Paxtor.Store;

namespace Paxtor;

/// <summary>
/// Manages the membership of the embedded quorum. Any node can read it, but only a voter can change it.
/// </summary>
/// <remarks>
/// <para>A change sets the target voters. The leader then replaces voters one at a time while the cluster stays
/// available, and the call completes when the target is reached. Cancelling the call does not cancel the change. All
/// members are thread-safe.</para>
/// <para>A change waits while a voter that is to remain is down. Stop the voters that it removes only after it has
/// completed. Before they start again, give them the new <see cref="PaxtorOptions.Quorum"/> and set
/// <see cref="PaxtorOptions.Found"/> to false, or with empty data directories they could bootstrap a second
/// cluster.</para>
/// </remarks>
public sealed class PaxtorQuorum
{
    /// <summary>The pause between two questions whether the voters are as they shall be.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Func<NodeRuntime> runtime;

    internal PaxtorQuorum(Func<NodeRuntime> runtime) => this.runtime = runtime;

    /// <summary>Signs the changes instead of this node's voter.</summary>
    internal MemberSigner? Signer { get; set; }

    /// <summary>Is called with each new status while a change is awaited; with null while there is no quorum.</summary>
    internal Action<QuorumStatus?>? OnProgress { get; set; }

    /// <summary>Reads the members from the leader.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="InvalidOperationException">
    /// The node has not started, or does not use the embedded quorum.
    /// </exception>
    public async Task<QuorumStatus> GetAsync(CancellationToken cancellationToken = default) =>
        QuorumStatus.Of(await ExchangeAsync(null, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Changes the voters to exactly the given nodes, and waits for the change to complete. New voters first receive a
    /// copy of the store, which can take minutes.
    /// </summary>
    /// <param name="voters">
    /// The names of the nodes: members, or connected nodes with an empty data directory. The part before the <c>@</c>
    /// is enough if only one node has it.
    /// </param>
    /// <param name="cancellationToken">Cancels the call, but not the change.</param>
    /// <exception cref="QuorumChangeException">
    /// The change was rejected or superseded. The message gives the reason.
    /// </exception>
    /// <exception cref="AccessDeniedException">This node is not a voter.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. The change may have started, and the call is safe to retry.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The node has not started, or does not use the embedded quorum.
    /// </exception>
    public Task<QuorumStatus> SetVotersAsync(
        IEnumerable<string> voters,
        CancellationToken cancellationToken = default
    ) => ChangeVotersAsync(voters, force: false, cancellationToken);

    /// <summary>
    /// Replaces a voter with another node, and waits for the change to complete. If the old voter is healthy, the new
    /// one is added first.
    /// </summary>
    /// <param name="voter">The voter to remove. The part before the <c>@</c> is enough if it is unique.</param>
    /// <param name="by">
    /// The replacement. Pass null to readmit the same node after it has lost its disk and restarted with an empty data
    /// directory.
    /// </param>
    /// <param name="cancellationToken">Cancels the call, but not the change.</param>
    /// <inheritdoc cref="SetVotersAsync" path="/exception"/>
    public async Task<QuorumStatus> ReplaceAsync(
        string voter,
        string? by = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(voter);
        ulong replaced = 0;
        return await ChangeAsync(
                view =>
                {
                    QuorumMembers list = view.List;
                    string name = Resolve(voter, list.Members.Where(static m => m.IsVoter));
                    if (replaced == 0)
                    {
                        QuorumMember? found = list.Find(name) is { IsVoter: true } votes
                            ? votes
                            : list.Members.FirstOrDefault(m => m.IsLeaving && m.Name == name);
                        replaced = found?.Id ?? 0;
                    }

                    return replaced != 0 && IsReplaced(view)
                        ? null
                        : new MembershipCommand
                        {
                            Replaced = name,
                            Replacement = by is null
                                ? ""
                                : Resolve(by, list.Members.Where(static m => !m.IsVoter).Concat(view.Willing)),
                        };
                },
                IsReplaced,
                cancellationToken
            )
            .ConfigureAwait(false);

        bool IsReplaced(MembershipView view) => view.List.Find(replaced) is null or { IsLeaving: true };
    }

    /// <summary>Sets the policy for replacing unresponsive voters automatically.</summary>
    /// <param name="policy">
    /// The delays, each from 1 s to 365 days and rounded down to whole seconds. <c>new QuorumPolicy()</c> disables
    /// both.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <inheritdoc cref="SetVotersAsync" path="/exception"/>
    public async Task<QuorumStatus> SetPolicyAsync(QuorumPolicy policy, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(policy);
        TimeSpan readmit = Seconds(policy.ReadmitAfter);
        TimeSpan replace = Seconds(policy.ReplaceAfter);
        return await ChangeAsync(
                view =>
                    view.List.ReadmitAfter == readmit && view.List.ReplaceAfter == replace
                        ? null
                        : new MembershipCommand { ReadmitAfter = readmit, ReplaceAfter = replace },
                isWanted: null,
                cancellationToken
            )
            .ConfigureAwait(false);

        static TimeSpan Seconds(TimeSpan? time)
        {
            if (time is not { } given)
                return TimeSpan.Zero;
            ArgumentOutOfRangeException.ThrowIfLessThan(given, TimeSpan.FromSeconds(1), nameof(policy));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(given, TimeSpan.FromDays(365), nameof(policy));
            return TimeSpan.FromSeconds((long)given.TotalSeconds);
        }
    }

    /// <summary>See <see cref="SetVotersAsync"/>.</summary>
    /// <param name="voters">The names.</param>
    /// <param name="force">
    /// Whether a majority of the next voters is enough for each step. A voter that is away then may be left behind, and
    /// must be replaced.
    /// </param>
    /// <param name="cancellationToken">Ends the call, but not the change.</param>
    internal async Task<QuorumStatus> ChangeVotersAsync(
        IEnumerable<string> voters,
        bool force,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(voters);
        string[] names = [.. voters];
        if (names.Length == 0)
            throw new ArgumentException("At least one voter is required.", nameof(voters));
        HashSet<string>? wanted = null;
        return await ChangeAsync(
                view =>
                {
                    IEnumerable<QuorumMember> stays = view.List.Members.Where(static m => !m.IsLeaving);
                    string[] full = [.. names.Select(name => Resolve(name, stays.Concat(view.Willing))).Distinct()];
                    wanted = [.. full];

                    // The first list also records the keys of the voters, so it is written for the same voters too.
                    return
                        view.List.Level > 0
                        && wanted.SetEquals(view.Goal)
                        && view.List.IsForced == force
                        && !view.List.Members.Any(static m => m.IsLeaving)
                        ? null
                        : new MembershipCommand { Voters = full, IsForced = force };
                },
                view => wanted!.SetEquals(view.Goal),
                cancellationToken
            )
            .ConfigureAwait(false);
    }

    /// <summary>Returns the only node that a name means: its full name, or the part before the <c>@</c>.</summary>
    private static string Resolve(string name, IEnumerable<QuorumMember> nodes)
    {
        string[] found =
        [
            .. nodes
                .Select(static n => n.Name)
                .Distinct()
                .Where(n => n == name || n.AsSpan(0, n.IndexOf('@', StringComparison.Ordinal)).SequenceEqual(name)),
        ];
        return found switch
        {
            [] => name, // the leader says what is wrong with it
            [var one] => one,
            _ => throw new QuorumChangeException(
                $"{name} is ambiguous: it matches {string.Join(" or ", found)}. Use the full name."
            ),
        };
    }

    /// <summary>Sends a command until it has taken effect, and waits until its goal is reached.</summary>
    /// <param name="next">Returns the command for a state of the members; null if it has taken effect already.</param>
    /// <param name="isWanted">
    /// Whether the quorum still works towards the goal of the command. Null if there is nothing to wait for.
    /// </param>
    /// <param name="cancellationToken">Ends the call, but not the change.</param>
    private async Task<QuorumStatus> ChangeAsync(
        Func<MembershipView, MembershipCommand?> next,
        Func<MembershipView, bool>? isWanted,
        CancellationToken cancellationToken
    )
    {
        MembershipView view = await ExchangeAsync(null, cancellationToken).ConfigureAwait(false);
        while (next(view) is { } command)
        {
            try
            {
                view = await ExchangeAsync(command with { SeenIndex = view.Index }, cancellationToken)
                    .ConfigureAwait(false);
                break;
            }
            catch (InvalidStoreRequestException e)
            {
                // The list may have changed since it was read, if only by a new address. Then try again.
                ulong seen = view.Index;
                view = await ExchangeAsync(null, cancellationToken).ConfigureAwait(false);
                if (view.Index == seen)
                    throw new QuorumChangeException(e.Message);
            }
            catch (OutcomeUnknownException)
            {
                view = await ExchangeAsync(null, cancellationToken).ConfigureAwait(false);
            }
        }

        while (isWanted is not null)
        {
            OnProgress?.Invoke(QuorumStatus.Of(view));
            if (!isWanted(view))
                throw new QuorumChangeException(
                    $"Another command has superseded this change. The target voters are {string.Join(", ", view.Goal)}."
                );
            if (view.IsReached)
                break;
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            try
            {
                view = await ExchangeAsync(null, cancellationToken).ConfigureAwait(false);
            }
            catch (QuorumUnavailableException)
            {
                OnProgress?.Invoke(null); // the next leader goes on with the change
            }
        }

        return QuorumStatus.Of(view);
    }

    private async Task<MembershipView> ExchangeAsync(MembershipCommand? command, CancellationToken cancellationToken)
    {
        NodeRuntime node = runtime();
        try
        {
            return await node.OnStoreAsync(store =>
                    store is QuorumStore quorum
                        ? quorum.ExchangeMembersAsync(command is null ? null : Sign(command, node))
                        : throw new InvalidOperationException(
                            "This node has no embedded quorum: its engine manages its own members."
                        )
                )
                .WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        // The caller handles an unknown outcome: the command may have taken effect.
        catch (StoreException e) when (e is not OutcomeUnknownException && StoreErrors.HasPublic(e))
        {
            throw StoreErrors.ToPublic(e);
        }
    }

    private MembershipCommand Sign(MembershipCommand command, NodeRuntime node) =>
        (Signer ?? (node.Engine as EmbeddedEngine)?.Voter?.Signer)?.Sign(command)
        ?? throw new AccessDeniedException(
            "Only a voter can change the voters. Call this on a voter, or run 'paxtor quorum' there."
        );
}
