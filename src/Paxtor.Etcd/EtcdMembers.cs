using System.Globalization;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Node;

namespace Paxtor.Etcd;

/// <summary>Reads the state of etcd's members, for people.</summary>
/// <remarks>
/// In etcd 3.5.28 to 3.5.31 and 3.6.0 to 3.6.11, only root may ask for a member's status. Other users learn from the
/// list of members that a member responds, from a linearizable read that it has a quorum, and from the list of alarms
/// that it is full. They cannot learn who leads.
/// </remarks>
internal sealed class EtcdMembers(
    EventLoop loop,
    EndpointSet endpoints,
    ContinuityGuard guard,
    EtcdSettings settings,
    byte[] probeFrame
)
{
    private const string Learner =
        "It is a learner, which neither votes nor serves requests. List the client URLs of the voting members.";

    private const string Proxy = $"Paxtor does not use it: {ProxyCheck.Refusal}.";

    private const int MaxAnswerBytes = 1 << 20;

    /// <summary>The age at which the members are asked again. Dashboards want to know twice a second.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    /// <summary>The age at which the list of alarms is read again. Each read is an entry in etcd's Raft log.</summary>
    private static readonly TimeSpan MaxAlarmAge = TimeSpan.FromSeconds(5);

    private Task<IReadOnlyList<PaxtorVoterStatus>>? last;
    private long lastAt;

    /// <summary>The members, as etcd last listed them. Used by one task at a time.</summary>
    private IReadOnlyList<ListedMember> listed = [];

    /// <summary>The list of alarms, and the timestamp at which it was read. Used by one task at a time.</summary>
    private (IReadOnlyList<string> All, long At)? listedAlarms;

    /// <summary>Reads the members that vote. On the loop. The task completes on another thread.</summary>
    public Task<IReadOnlyList<PaxtorVoterStatus>> ReadAsync()
    {
        loop.AssertCurrent();
        if (last is null || (last.IsCompleted && loop.Time.GetElapsedTime(lastAt) >= MaxAge))
        {
            lastAt = loop.Time.GetTimestamp();
            last = ReadAsync(endpoints.Connections, endpoints.Token);
        }

        return last;
    }

    private async Task<IReadOnlyList<PaxtorVoterStatus>> ReadAsync(
        (Uri Address, GrpcChannel Channel, string Failure)[] connections,
        string? token
    )
    {
        Answer[] answers = await Task.WhenAll(connections.Select(c => AskAsync(c.Address, c.Channel, token, c.Failure)))
            .ConfigureAwait(false);
        // A member without a leader may have an old list.
        int newest = Array.FindIndex(answers, static a => a.HasQuorum);
        if (newest < 0)
            newest = Array.FindIndex(answers, static a => a.IsReached);
        if (newest >= 0)
        {
            TimeSpan limit = listed.Count == 0 ? loop.Timeouts.EtcdFirstList : loop.Timeouts.EtcdStatus;
            GrpcReply list = await CallAsync(connections[newest].Channel, GrpcMethod.MemberList, token, limit)
                .ConfigureAwait(false);
            // A proxy that is not recognized yet lists itself, without a header.
            if (list.IsOk && ResponseHeader.Of(list.Body).Cluster != 0)
                listed = MaintenanceCodec.ReadMembers(list.Body);
        }
        else if (Array.TrueForAll(answers, static a => a.Failure == Proxy))
        {
            listed = [];
        }

        IReadOnlyList<string> alarms =
            newest >= 0 && answers[newest] is { IsLimited: true, HasQuorum: true }
                ? await ReadAlarmsAsync(connections[newest].Channel, token).ConfigureAwait(false)
                : [.. answers.SelectMany(static a => a.Status.Errors ?? [])];

        // The list is missing if no member has answered yet, or if the user may not read it.
        bool isSplit =
            answers.Where(static a => a.IsReached).DistinctBy(static a => a.Status.Header.Cluster).Count() > 1;
        bool hasVoter = Array.Exists(answers, static a => a.Failure != Learner);
        ListedMember[] members =
            listed.Count > 0 && !isSplit
                ? [.. listed.Where(static m => !m.IsLearner)]
                : [.. answers.Where(a => a.Failure != Learner || !hasVoter).Select(static a => a.Member)];
        PaxtorVoterStatus[] voters = await Task.WhenAll(
                members
                    .OrderBy(static m => m.Name, StringComparer.Ordinal)
                    .Select(m => DescribeAsync(m, members, answers, alarms, token))
            )
            .ConfigureAwait(false);
        string problem = guard.Problem;
        return !isSplit && problem.Length == 0
            ? voters
            : Array.ConvertAll(voters, voter =>
                voter with
                {
                    HasQuorum = false,
                    Problem = isSplit
                        ? $"The endpoints belong to different etcd clusters, this one to {voter.ClusterId ?? "an unknown one"}. List the members of one cluster."
                        : problem,
                }
            );
    }

    private async Task<PaxtorVoterStatus> DescribeAsync(
        ListedMember member,
        IReadOnlyList<ListedMember> members,
        Answer[] answers,
        IReadOnlyList<string> alarms,
        string? token
    )
    {
        Answer? answer = Array.Find(answers, a => a.IsReached && a.Status.Header.Member == member.Id)
            ?? Array.Find(answers, a => !a.IsReached && member.ClientUrls.Contains(a.Url));
        if (answer is null && OtherAddressOf(member) is { } address)
        {
            // The settings do not name it. It gets the token if that travels encrypted, or stays on this machine.
            bool isSecure = address.Scheme == Uri.UriSchemeHttps;
            using GrpcChannel channel = new(address, settings.Tls, loop.Timeouts.EtcdStatus);
            answer = await AskAsync(address, channel, isSecure || address.IsLoopback ? token : null)
                .ConfigureAwait(false);
        }

        // Members that all tell the others the URL http://localhost:2379 cannot be told apart by it.
        bool isReached = answer is { IsReached: true } && answer.Status.Header.Member == member.Id;
        EtcdMemberStatus status = isReached ? answer!.Status : default;
        return new PaxtorVoterStatus
        {
            Name = member.Name,
            Endpoint = member.ClientUrls.FirstOrDefault() ?? "",
            IsReached = isReached,
            Role =
                !isReached ? ""
                : answer!.IsLimited ? VoterRoleNames.Unknown
                : status.Leader == member.Id ? "leader"
                : "follower",
            Leader = status.Leader == 0 ? null : members.FirstOrDefault(m => m.Id == status.Leader)?.Name,
            HasQuorum = isReached && answer!.HasQuorum,
            Term = status.Term,
            Revision = status.Header.Revision,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            ClusterId = isReached ? status.Header.Cluster.ToString("x", CultureInfo.InvariantCulture) : null,
            Problem = AlarmOf(member, members, alarms) ?? answer?.Failure,
        };
    }

    /// <summary>Returns the first URL of a member that is no Unix socket.</summary>
    private static Uri? OtherAddressOf(ListedMember member) =>
        member.ClientUrls.FirstOrDefault(static u => u.StartsWith("http", StringComparison.Ordinal)) is { } url
        && Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
            ? address
            : null;

    /// <summary>
    /// Finds the alarm of a member. That of a learner or a removed member stops all writes too, so it counts for all.
    /// </summary>
    private static string? AlarmOf(
        ListedMember member,
        IReadOnlyList<ListedMember> voters,
        IReadOnlyList<string> errors
    )
    {
        string? alarm = errors.FirstOrDefault(e =>
            e.Contains("alarm:", StringComparison.Ordinal) && (Names(e, member) || !voters.Any(v => Names(e, v)))
        );
        return alarm is null ? null
            : alarm.Contains("NOSPACE", StringComparison.Ordinal) ? QuotaAlarm.Advice
            : $"etcd has raised an alarm: {alarm.Trim()}.";

        static bool Names(string error, ListedMember named) =>
            error.Contains(
                string.Create(CultureInfo.InvariantCulture, $"memberID:{named.Id} "),
                StringComparison.Ordinal
            );
    }

    private async Task<IReadOnlyList<string>> ReadAlarmsAsync(GrpcChannel channel, string? token)
    {
        if (listedAlarms is { } known && loop.Time.GetElapsedTime(known.At) < MaxAlarmAge)
            return known.All;
        TimeSpan limit = listedAlarms is null ? loop.Timeouts.EtcdFirstList : loop.Timeouts.EtcdStatus;
        GrpcReply reply = await CallAsync(channel, GrpcMethod.Alarm, token, limit).ConfigureAwait(false);
        IReadOnlyList<string> alarms = reply.IsOk ? MaintenanceCodec.ReadAlarms(reply.Body) : listedAlarms?.All ?? [];
        listedAlarms = (alarms, loop.Time.GetTimestamp());
        return alarms;
    }

    /// <param name="address">The member.</param>
    /// <param name="channel">The connections to it.</param>
    /// <param name="token">The user's token, or null.</param>
    /// <param name="failure">Why the last probe of it failed, or empty.</param>
    private async Task<Answer> AskAsync(Uri address, GrpcChannel channel, string? token, string failure = "")
    {
        if (failure == ProxyCheck.Refusal)
            return new Answer(address, default, Proxy);
        GrpcReply reply = await CallAsync(channel, GrpcMethod.Status, token, loop.Timeouts.EtcdStatus)
            .ConfigureAwait(false);
        if (reply.IsDenied)
            return await AskWithoutStatusAsync(address, channel, token).ConfigureAwait(false);
        if (EtcdErrors.Of(reply) == CallVerdict.NotAuthenticated)
            return new Answer(
                address,
                default,
                $"It responds, but this node is not logged in: {(failure.Length > 0 ? failure : reply.Message)}"
            );
        if (!reply.IsOk)
            return new Answer(address, default, reply.Message);
        EtcdMemberStatus status = MaintenanceCodec.ReadStatus(reply.Body);
        return status.IsLearner
            ? new Answer(address, default, Learner)
            : new Answer(address, status, null) { HasQuorum = status.Leader != 0 };
    }

    private async Task<Answer> AskWithoutStatusAsync(Uri address, GrpcChannel channel, string? token)
    {
        GrpcReply[] replies = await Task.WhenAll(
                CallAsync(channel, GrpcMethod.MemberList, token, loop.Timeouts.EtcdStatus),
                CallAsync(channel, GrpcMethod.Range, token, loop.Timeouts.EtcdStatus, probeFrame)
            )
            .ConfigureAwait(false);
        (GrpcReply list, GrpcReply read) = (replies[0], replies[1]);
        if (!list.IsOk && !read.IsOk)
        {
            bool isLearner = list.Message == "etcdserver: rpc not supported for learner";
            return new Answer(address, default, isLearner ? Learner : list.Message);
        }

        // etcd denies a read only after it has reached the quorum.
        ResponseHeader header = ResponseHeader.Of(read.IsOk ? read.Body : list.Body);
        return new Answer(address, new EtcdMemberStatus(header, "", Leader: 0) { Term = (long)header.Term }, null)
        {
            IsLimited = true,
            HasQuorum = read.IsOk || read.IsDenied,
        };
    }

    private async Task<GrpcReply> CallAsync(
        GrpcChannel channel,
        string method,
        string? token,
        TimeSpan limit,
        byte[]? frame = null
    )
    {
        using CancellationTokenSource timeout = new(limit, TimeProvider.System);
        return await channel
            .CallAsync(method, frame ?? MaintenanceCodec.Empty, token, MaxAnswerBytes, timeout.Token)
            .ConfigureAwait(false);
    }

    /// <summary>The answer of the member at an address.</summary>
    /// <param name="Address">The address.</param>
    /// <param name="Status">The status. Empty if the member was not reached.</param>
    /// <param name="Failure">Why it was not reached, or null.</param>
    private sealed record Answer(Uri Address, EtcdMemberStatus Status, string? Failure)
    {
        public bool IsReached => Failure is null;

        public bool HasQuorum { get; init; }

        /// <summary>Whether the member denied its status, so that only the header and the term are known.</summary>
        public bool IsLimited { get; init; }

        /// <summary>The address, as etcd writes it.</summary>
        public string Url => Address.GetLeftPart(UriPartial.Authority);

        /// <summary>The member, as far as the answer shows it.</summary>
        public ListedMember Member => new(Status.Header.Member, Address.Authority, [Url], IsLearner: false);
    }
}
