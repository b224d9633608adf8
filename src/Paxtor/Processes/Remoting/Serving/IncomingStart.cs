using Paxtor.Foundation.Wire;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// A request of another node to start a process. Its arguments are read off the loop, because that may run code of the
/// application.
/// </summary>
internal sealed class IncomingStart(
    in ReplyAddress address,
    string className,
    byte[] arguments,
    StartOptions options,
    Pid? link
) : IThreadPoolWorkItem, IIncomingRequest
{
    private readonly ReplyAddress address = address;
    private readonly TwoStepCancellation given = new();

    public CallContext? Chain { get; init; }

    public ProcessCell? Cell { get; private set; }

    public void Execute() => _ = RunAsync();

    public void OnCancelled() => address.Remoting.Runtime.Cancel(given);

    private async Task RunAsync()
    {
        try
        {
            ProcessSpec spec = address.Remoting.Runtime.Declarations.ReadSpec(className, arguments);
            if (Chain is not null)
                CallContext.Current = Chain;
            Pid pid = await address
                .Remoting.Runtime.StartLocal(spec, options, null, link, given.Token, made => Cell = made)
                .ConfigureAwait(false);
            address.Number(pid.Number);
        }
        catch (ProcessStartException e)
        {
            address.NotStarted(e);
        }
        catch (OperationCanceledException)
        {
            // The caller no longer waits for the reply. The process is asked to exit.
        }
        catch (TimeoutException)
        {
            // The caller's time-out has passed too.
        }
#pragma warning disable CA1031 // The caller gets it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            address.NotStarted(
                e as ContractException
                    ?? new ContractException(
                        $"{className} cannot be started with these arguments: {FaultInfo.MessageOf(e)}"
                            + (e is WireFormatException ? " Do both nodes have the same version of the class?" : ""),
                        e
                    )
            );
        }
        finally
        {
            address.Link.Incoming.Remove(address.Id);
        }
    }
}
