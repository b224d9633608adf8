using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>
/// Finds out whether a node that advertises no versions has a method, before an actor is started there. It calls the
/// method of an actor that does not exist: every release checks the method first, and says so if it is unknown.
/// </summary>
/// <remarks>
/// The reply is about all classes of the node together. A one-way message gets no reply, so it cannot be probed.
/// </remarks>
[OnLoop]
internal sealed class MethodProbes(NameService service)
{
    /// <summary>The part of the reply that all releases have in common.</summary>
    private const string UnknownMethod = "does not know the method";

    /// <summary>Whether a node has a method, for each one that has replied and still has its session.</summary>
    private readonly Dictionary<ClusterMember, Dictionary<uint, bool>> replies = [];

    public bool Lacks(Member member, uint method) =>
        replies.GetValueOrDefault(member.Public)?.GetValueOrDefault(method, true) == false;

    public bool LacksAny(Member member, ClassVersion version) =>
        replies.GetValueOrDefault(member.Public)?.Any(r => !r.Value && version.Has(r.Key)) == true;

    /// <summary>Returns whether a node has a method, or may have it. Asks it the first time.</summary>
    /// <exception cref="NodeUnreachableException">The node cannot be reached, or has lost its session.</exception>
    /// <exception cref="TimeoutException">It did not reply in time.</exception>
    public async ValueTask<bool> MayHaveAsync(Member member, ContractMethod method, TimeSpan timeout)
    {
        uint number = ClassVersion.NumberOf(method.Id);
        if (method.Kind != MethodKind.Send && replies.GetValueOrDefault(member.Public)?.ContainsKey(number) != true)
        {
            bool has = await AskAsync(member, method, timeout);
            if (!replies.TryGetValue(member.Public, out Dictionary<uint, bool>? known))
            {
                replies.Add(member.Public, known = []);
                member.Left.UnsafeRegister(_ => replies.Remove(member.Public), null);
            }

            known[number] = has;
        }

        return !Lacks(member, number);
    }

    private async ValueTask<bool> AskAsync(Member member, ContractMethod method, TimeSpan timeout)
    {
        try
        {
            return await service.Remoting.RequestOnLoopAsync(
                member.Name,
                $"The question whether {member.Name} has {method}",
                (writer, id) => Write(writer, id, method),
                static (in ReplyFrame _, NodeLink _) => true,
                timeout,
                member.Left
            );
        }
        catch (ProcessNotFoundException)
        {
            return true;
        }
        catch (ContractException e)
        {
            // Otherwise it has missed the arguments.
            return !e.Message.Contains(UnknownMethod, StringComparison.Ordinal);
        }
        catch (OperationCanceledException)
        {
            throw new NodeUnreachableException($"{member.Name} has lost its session.");
        }
    }

    private static void Write(ProtoWriter writer, RequestId id, ContractMethod method)
    {
        CallFrame frame = new()
        {
            Id = id,
            Number = long.MaxValue,
            Method = method.Id,
            TimeoutOrCredit = 1,
        };
        writer.EndMessage(
            frame.Begin(writer, method.Kind == MethodKind.Stream ? ProcessFrameKind.Stream : ProcessFrameKind.Call)
        );
    }
}
