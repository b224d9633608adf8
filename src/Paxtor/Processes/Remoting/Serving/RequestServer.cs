using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Serves the requests of other nodes.</summary>
[OnLoop]
internal sealed class RequestServer(
    Remoting remoting,
    ProcessRuntime runtime,
    ProcessDeclarations declarations,
    MailboxFlowControl flowControl
)
{
    private const string UnknownMethodRemedy =
        "If it runs an older version, update it. Otherwise check that its actor class implements the contract, and "
        + "that the method has the same name and kind (call, one-way or stream) on both nodes";

    private readonly UnknownMethodNames unknown = new();

    /// <summary>Only methods of declared contracts, so other nodes cannot make it grow.</summary>
    private readonly Dictionary<ulong, ServedMethod> served = [];

    /// <summary>Handles a frame that is no reply and no signal.</summary>
    public void Serve(NodeLink link, ProcessFrameKind kind, ReadOnlySpan<byte> message)
    {
        switch (kind)
        {
            case ProcessFrameKind.Call or ProcessFrameKind.Send or ProcessFrameKind.Stream:
                ServeMethod(link, kind, CallFrame.Read(message));
                break;
            case ProcessFrameKind.Cancel:
                link.Incoming.Cancel(RequestId.Find(message));
                break;
            case ProcessFrameKind.Credit:
                CreditFrame credit = CreditFrame.Read(message);
                link.Incoming.Find(new(credit.Index, credit.Version))?.OnCredit(credit.Count);
                break;
            case ProcessFrameKind.Busy:
                link.OnBusy(FlowControlFrame.Read(message));
                break;
            case ProcessFrameKind.Room:
                link.OnRoom(FlowControlFrame.Read(message));
                break;
            case ProcessFrameKind.Start:
                ServeStart(link, StartFrame.Read(message));
                break;
            case ProcessFrameKind.StartName:
                ReplyAddress address = AddressOf(link, RequestId.Find(message));
                if (runtime.ClusterNames is { } names)
                    names.Serve(address, message);
                else
                    address.Contract($"{runtime.Node} does not host virtual actors.");
                break;
            case ProcessFrameKind.CountNames:
                runtime.ClusterNames?.ServeCount(AddressOf(link, RequestId.Find(message)));
                break;
            case ProcessFrameKind.Command:
                remoting.Commands?.Serve(AddressOf(link, RequestId.Find(message)), message);
                break;
            case ProcessFrameKind.FindCycle:
                runtime.Cycles.Serve(AddressOf(link, RequestId.Find(message)), message);
                break;
            case ProcessFrameKind.WhereIs:
                WhereIsFrame where = WhereIsFrame.Read(message);
                AddressOf(link, RequestId.Find(message)).Number(runtime.Find(where.Name)?.Number ?? 0);
                break;
            case ProcessFrameKind.IsAlive:
                ServeIsAlive(AddressOf(link, RequestId.Find(message)), IsAliveFrame.Read(message));
                break;
            default:
                // A kind of a newer version.
                break;
        }
    }

    private void ServeMethod(NodeLink link, ProcessFrameKind kind, CallFrame frame)
    {
        if (ServedOf(frame.Method) is not { } method || method.Kind != kind)
        {
            // For protocol 2: it probes for a method by calling no actor, and looks for "does not know the method".
            if (kind == ProcessFrameKind.Send)
                Drop(null, frame, $"this node does not know the method {unknown.Of(frame)}. {UnknownMethodRemedy}");
            else
                AddressOf(link, frame.Id).Contract($"{runtime.Node} does not know the method. {UnknownMethodRemedy}.");
            return;
        }

        IServedMessage message;
        try
        {
            message = method.Make(link, frame);
        }
        catch (Exception e) when (e is WireFormatException or ContractException)
        {
            if (kind == ProcessFrameKind.Send)
                Drop(method.Method, frame, ServingErrors.Unreadable(method.Method, e));
            else
                AddressOf(link, frame.Id).Contract(ServingErrors.Unreadable(method.Method, e));
            return;
        }

        Deliver(link, kind, frame, message);
    }

    private void Deliver(NodeLink link, ProcessFrameKind kind, in CallFrame frame, IServedMessage message)
    {
        bool isEarly = frame.Early && kind == ProcessFrameKind.Call;
        if (isEarly && remoting.EarlyCalls.TryHold(frame.Number, message))
            return;
        bool isSend = kind == ProcessFrameKind.Send;
        bool followsName = isSend && frame.TimeoutOrCredit != CallFrame.Pinned;
        ProcessCell? cell = frame.Number != 0 ? runtime.Find(frame.Number) : runtime.Find(frame.Name!);
        // Nothing could take the call out of the mailbox again, however long the start takes.
        if (isEarly && cell is { Phase: ProcessPhase.Starting })
            cell = null;
        IMailbox? mailbox = cell;
        PostResult result = (followsName ? cell?.ClusterName?.OnRemoteMessage(link.Name, message.Message) : null)
            ?? cell?.Post(message.Message, isSent: isSend)
            ?? PostResult.NotFound;
        if (result == PostResult.NotFound && (followsName || !isSend) && runtime.ClusterNames is { } names)
            result = names.Forward(frame.Number, message.Message, out mailbox);
        if (result != PostResult.Accepted)
            message.Refuse(result, isSend && cell is not null ? LostMessages.Describe(cell) : Whom(frame));
        else if (isSend)
            flowControl.Delivered(
                link,
                new FlowControlFrame(frame.Number, frame.Name),
                mailbox!,
                message.Message.Depth
            );
    }

    private void ServeIsAlive(ReplyAddress address, IsAliveFrame frame)
    {
        long number = frame.Number;
        if (
            runtime.Find(number) is { } cell
            && (cell.Phase < ProcessPhase.Exiting || (frame.TakesLeaving && cell.IsFinishing))
        )
            address.Number(number);
        else if (runtime.ClusterNames is { } names)
            // A sender asks this before it uses the next process of a name, so as not to overtake its own messages.
            names.WhenForwarded(number, () => address.Number(0));
        else
            address.Number(0);
    }

    /// <summary>Counts a one-way message that arrives after this node has closed its links.</summary>
    public void Refuse(ReadOnlySpan<byte> message)
    {
        CallFrame frame = CallFrame.Read(message);
        Drop(declarations.FindMethod(frame.Method), frame, "the node has stopped");
    }

    private void Drop(ContractMethod? method, in CallFrame frame, string reason) =>
        runtime.Lost.Add(ProcessLogMessages.NotAccepted, method, Whom(frame), reason);

    private void ServeStart(NodeLink link, StartFrame frame)
    {
        ReplyAddress address = AddressOf(link, frame.Id);
        StartOptions options = new()
        {
            Name = frame.Name.Length > 0 ? frame.Name : null,
            Timeout = WireTimeout.Read(frame.TimeoutMs),
        };
        Pid? starter = frame.Link == 0 ? null : new Pid(link.Name, link.Incarnation, frame.Link);
        if (starter is not null)
            link.HasSignalled = true;
        IncomingStart start = new(address, frame.Class, frame.Arguments.ToArray(), options, starter)
        {
            Chain = frame.Chain.IsEmpty ? null : CallContext.Read(frame.Chain),
        };
        link.Incoming.Add(frame.Id, start);
        runtime.Scheduler.Queue(start);
    }

    private ServedMethod? ServedOf(ulong id)
    {
        if (served.TryGetValue(id, out ServedMethod? known))
            return known;
        if (declarations.FindMethod(id) is not { } method)
            return null;
        return served[id] = method.Serve(remoting);
    }

    private ReplyAddress AddressOf(NodeLink link, RequestId id) => new(remoting, link, link.Epoch, id);

    private string Whom(in CallFrame frame) =>
        frame.Number != 0
            ? new Pid(runtime.Node, runtime.Incarnation, frame.Number).ToString()
            : $"{frame.Name} on {runtime.Node}";
}
