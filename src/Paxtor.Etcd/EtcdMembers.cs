using System.Globalization;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Etcd;

/// <summary>Reads the state of etcd's members, for people.</summary>
internal sealed class EtcdMembers(EventLoop loop, EndpointSet endpoints, ContinuityGuard guard, EtcdSettings settings)
{
    private const int MaxAnswerBytes = 1 << 20;

    /// <summary>The time-out of each request.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time-out of the first list. Without it, members have no names, and some are missing.</summary>
    private static readonly TimeSpan FirstListTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The age at which the members are asked again. Dashboards want to know twice a second.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private Task<IReadOnlyList<PaxtorVoterStatus>>? last;
    private long lastAt;

    /// <summary>The members, as etcd last listed them. Used by one task at a time.</summary>
    private IReadOnlyList<ListedMember> listed = [];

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
        (Uri Address, GrpcChannel Channel)[] connections,
        string? token
    )
    {
        Answer[] answers = await Task.WhenAll(connections.Select(c => AskAsync(c.Address, c.Channel, token)))
            .ConfigureAwait(false);
        // A member without a leader may have an old list.
        int newest = Array.FindIndex(answers, static a => a.Status.Leader != 0);
        if (newest < 0)
            newest = Array.FindIndex(answers, static a => a.IsReached);
        if (newest >= 0)
        {
            TimeSpan limit = listed.Count == 0 ? FirstListTimeout : AnswerTimeout;
            GrpcReply list = await CallAsync(connections[newest].Channel, GrpcMethod.MemberList, token, limit)
                .ConfigureAwait(false);
            if (list.IsOk)
                listed = MaintenanceCodec.ReadMembers(list.Body);
        }

        // The list is missing if no member has answered yet, or if the user may not read it.
        bool isSplit =
            answers.Where(static a => a.IsReached).DistinctBy(static a => a.Status.Header.Cluster).Count() > 1;
        IReadOnlyList<ListedMember> members =
            listed.Count > 0 && !isSplit ? listed : Array.ConvertAll(answers, static a => a.Member);
        PaxtorVoterStatus[] voters = await Task.WhenAll(
                members
                    .Where(static m => !m.IsLearner)
                    .OrderBy(static m => m.Name, StringComparer.Ordinal)
                    .Select(m => DescribeAsync(m, members, answers, token))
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
        string? token
    )
    {
        Answer? answer = Array.Find(answers, a => a.IsReached && a.Status.Header.Member == member.Id)
            ?? Array.Find(answers, a => !a.IsReached && member.ClientUrls.Contains(a.Url));
        if (answer is null && OtherAddressOf(member) is { } address)
        {
            // The settings do not name it. It gets the token if that travels encrypted, or stays on this machine.
            bool isSecure = address.Scheme == Uri.UriSchemeHttps;
            using GrpcChannel channel = new(address, isSecure ? settings.Tls : null, AnswerTimeout);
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
                : status.Leader == member.Id ? "leader"
                : "follower",
            Leader = status.Leader == 0 ? null : members.FirstOrDefault(m => m.Id == status.Leader)?.Name,
            HasQuorum = status.Leader != 0,
            Term = status.Term,
            Revision = status.Header.Revision,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            ClusterId = isReached ? status.Header.Cluster.ToString("x", CultureInfo.InvariantCulture) : null,
            Problem = AlarmOf(member, answers) ?? answer?.Failure,
        };
    }

    /// <summary>Returns the first URL of a member that is no Unix socket.</summary>
    private static Uri? OtherAddressOf(ListedMember member) =>
        member.ClientUrls.FirstOrDefault(static u => u.StartsWith("http", StringComparison.Ordinal)) is { } url
        && Uri.TryCreate(url, UriKind.Absolute, out Uri? address)
            ? address
            : null;

    /// <summary>Finds the alarm of a member. Each member reports those of all.</summary>
    private static string? AlarmOf(ListedMember member, Answer[] answers)
    {
        string id = string.Create(CultureInfo.InvariantCulture, $"memberID:{member.Id} ");
        string? alarm = answers
            .SelectMany(static a => a.Status.Errors ?? [])
            .FirstOrDefault(e => e.Contains(id, StringComparison.Ordinal));
        return alarm is null ? null
            : alarm.Contains("NOSPACE", StringComparison.Ordinal)
                ? "Its database has reached its quota, so etcd rejects writes. Compact and defragment it, then run "
                    + "'etcdctl alarm disarm'."
            : $"It has raised an alarm: {alarm.Trim()}.";
    }

    private static async Task<Answer> AskAsync(Uri address, GrpcChannel channel, string? token)
    {
        GrpcReply reply = await CallAsync(channel, GrpcMethod.Status, token, AnswerTimeout).ConfigureAwait(false);
        return reply.IsOk
            ? new Answer(address, MaintenanceCodec.ReadStatus(reply.Body), null)
            : new Answer(address, default, reply.Message);
    }

    private static async Task<GrpcReply> CallAsync(GrpcChannel channel, string method, string? token, TimeSpan limit)
    {
        using CancellationTokenSource timeout = new(limit, TimeProvider.System);
        return await channel
            .CallAsync(method, MaintenanceCodec.Empty, token, MaxAnswerBytes, timeout.Token)
            .ConfigureAwait(false);
    }

    /// <summary>The answer of the member at an address.</summary>
    /// <param name="Address">The address.</param>
    /// <param name="Status">The status. Empty if the member was not reached.</param>
    /// <param name="Failure">Why it was not reached, or null.</param>
    private sealed record Answer(Uri Address, EtcdMemberStatus Status, string? Failure)
    {
        public bool IsReached => Failure is null;

        /// <summary>The address, as etcd writes it.</summary>
        public string Url => Address.GetLeftPart(UriPartial.Authority);

        /// <summary>The member, as far as the answer shows it.</summary>
        public ListedMember Member => new(Status.Header.Member, Address.Authority, [Url], IsLearner: false);
    }
}
