using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;
using Paxtor.Testing;

namespace Paxtor.Quorum.Tests.Membership;

/// <summary>An operator who changes the members of a simulated cluster, with the key of a voter.</summary>
internal sealed class Operator(ClusterRun run)
{
    private readonly RawPeer peer = new(run, "operator@sim");
    private ulong requests;

    /// <summary>Reads the members from the leader.</summary>
    public MembershipView Look()
    {
        while (true)
        {
            (ResponseStatus status, _, byte[] payload) = Ask(RequestOperation.Members, []);
            if (status == ResponseStatus.Ok)
                return MembershipView.Read(payload);
        }
    }

    /// <summary>Sends a command. Returns why it was refused, or null.</summary>
    public string? Command(MembershipCommand command)
    {
        while (true)
        {
            MembershipView seen = Look();
            SimulatedNode signer = run.Leader ?? run.WaitForLeader();
            MembershipCommand unsigned = command with { SeenIndex = seen.Index, Signer = signer.Voter!.Raft!.Id };
            byte[] signature = signer.Storage!.Key.Sign(MemberProof.Of(signer.Storage.Identity.ClusterId, unsigned));
            (ResponseStatus status, string? message, _) = Ask(
                RequestOperation.ChangeMembers,
                (unsigned with { Signature = signature }).ToBytes()
            );
            if (status == ResponseStatus.Ok)
                return null;
            if (status == ResponseStatus.Invalid && !message!.Contains("has changed since", StringComparison.Ordinal))
                return message;
            run.For(TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Sends a command as it is, once. Returns the answer.</summary>
    public (ResponseStatus Status, string? Message) Send(MembershipCommand command)
    {
        (ResponseStatus status, string? message, _) = Ask(RequestOperation.ChangeMembers, command.ToBytes());
        return (status, message);
    }

    /// <summary>Says who shall vote, and waits until it is so.</summary>
    public void SetVoters(params string[] names)
    {
        Assert.Null(Command(new MembershipCommand { Voters = names }));
        WaitUntilReached();
        Assert.Equal(names.Order(), VoterNames());
    }

    /// <summary>Waits until the voters are those of the goal.</summary>
    public void WaitUntilReached()
    {
        TimeSpan limit = run.Simulation.Now + TimeSpan.FromMinutes(2);
        while (Look() is { IsReached: false } view)
        {
            Assert.True(run.Simulation.Now < limit, $"In vain waited for the goal. It waits for: {view.WaitsFor}.");
            run.For(TimeSpan.FromMilliseconds(200));
        }
    }

    /// <summary>Returns the names of the voters, in order.</summary>
    public IEnumerable<string> VoterNames() =>
        Look().List.Members.Where(static m => m.IsVoter).Select(static m => m.Name).Order();

    private (ResponseStatus Status, string? Message, byte[] Payload) Ask(RequestOperation operation, byte[] payload)
    {
        ulong id = ++requests;
        SimulatedNode asked = run.WaitForLeader();
        run.Until(() => peer.Connected.Contains(asked.Name), "a connection to the leader");
        peer.Send(asked, RawPeer.Request(id, operation, w => w.Raw(payload)));
        TimeSpan limit = run.Simulation.Now + TimeSpan.FromSeconds(5);
        run.Simulation.RunUntil(
            () => peer.Responses.Any(r => r.Id == id) || run.Simulation.Now > limit,
            TimeSpan.FromSeconds(10)
        );
        foreach ((ulong Id, ResponseStatus Status, string? Message, byte[] Payload) response in peer.Responses)
        {
            if (response.Id == id)
                return (response.Status, response.Message, response.Payload);
        }

        return (ResponseStatus.NoQuorum, "no answer", []);
    }
}
