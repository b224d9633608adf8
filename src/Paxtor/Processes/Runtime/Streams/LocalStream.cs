namespace Paxtor.Processes;

/// <summary>A stream from a process of this node. Each enumeration starts another stream.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
/// <typeparam name="TRequest">The arguments.</typeparam>
/// <typeparam name="TItem">The items.</typeparam>
/// <param name="runtime">The node's runtime.</param>
/// <param name="process">The process.</param>
/// <param name="request">The arguments.</param>
/// <param name="timeoutStamps">The longest time between two items.</param>
/// <param name="timeoutSource">What has set that time.</param>
/// <param name="cancellationToken">The token of the call.</param>
internal sealed class LocalStream<TContract, TRequest, TItem>(
    ProcessRuntime runtime,
    ProcessRef process,
    TRequest request,
    long timeoutStamps,
    TimeoutSource timeoutSource,
    CancellationToken cancellationToken
) : IAsyncEnumerable<TItem>
    where TContract : class
    where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
{
    public IAsyncEnumerator<TItem> GetAsyncEnumerator(CancellationToken ending = default) =>
        new Consumer(runtime, process, request, timeoutStamps, timeoutSource, cancellationToken, ending);

    private sealed class Consumer(
        ProcessRuntime runtime,
        ProcessRef process,
        TRequest request,
        long timeoutStamps,
        TimeoutSource timeoutSource,
        CancellationToken ofCall,
        CancellationToken ofEnumeration
    ) : StreamConsumer<TItem>(runtime, timeoutStamps, ofCall, ofEnumeration)
    {
        private Producer? producer;
        private ProcessCell? cell;

        protected override WaitTarget? WaitTarget => cell is null ? null : new() { Cell = cell, CanFail = false };

        protected override Exception NoItem(TimeSpan timeout) =>
            CallErrors.NoItem(
                TRequest.Method,
                cell is null ? $"{process}" : CallErrors.Whom(cell),
                timeout,
                timeoutSource
            );

        protected override void Open()
        {
            try
            {
                producer = new Producer(this, Runtime.CopiesMessages ? LocalCopies.Copy(Runtime, request) : request)
                {
                    Trace = MessageTrace.Capture(),
                };
            }
            catch (PaxtorException e)
            {
                OnEnd(e);
                return;
            }

            cell = Runtime.FindLocal(process);
            if (cell is null)
                OnEnd(
                    process.Pid is { } pid
                        ? DeliveryErrors.NotFound(pid)
                        : DeliveryErrors.NoName(process.Name!, Runtime.Node)
                );
            else if (cell.Post(producer) is var posted && posted != PostResult.Accepted)
                OnEnd(DeliveryErrors.Of(posted, cell));
        }

        protected override void Grant(int count) => producer!.Grant(count);

        protected override void Cancel() => producer?.Cancel();
    }

    private sealed class Producer(Consumer consumer, TRequest request)
        : StreamProducer<TContract, TRequest, TItem>(request)
    {
        protected override void OnItem(TItem item)
        {
            ProcessRuntime runtime = Cell!.Runtime;
            int credits = CreditsOf(MessageSize.OfItem(item));
            Spend(credits);
            consumer.Add(new(runtime.CopiesMessages ? LocalCopies.CopyValue(runtime, item) : item, credits));
        }

        protected override void OnEnd(Exception? error) => consumer.OnEnd(error);
    }
}
