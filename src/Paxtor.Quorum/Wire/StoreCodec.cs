using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// Encodes and decodes store requests and answers as protobuf (Protos/store.proto). Methods that read throw
/// <see cref="WireFormatException"/>. If an answer is an error, they throw its <see cref="StoreException"/>.
/// <see cref="StoreRequestChecker"/> checks requests.
/// </summary>
internal static class StoreCodec
{
    /// <summary>Writes a request for a transaction.</summary>
    public static void WriteTransaction(ProtoWriter writer, Transaction transaction)
    {
        int mark = writer.BeginMessage(StoreRequestProto.TransactionField);
        foreach (ref readonly Compare compare in transaction.Compares.AsSpan())
            CompareView.Of(compare).Write(writer, TransactionProto.ComparesField);
        foreach (ref readonly Operation operation in transaction.Then.AsSpan())
            OperationView.Of(operation).Write(writer, TransactionProto.ThenField);
        foreach (ref readonly Operation operation in transaction.Else.AsSpan())
            OperationView.Of(operation).Write(writer, TransactionProto.OtherwiseField);
        writer.EndMessage(mark);
    }

    /// <summary>Writes a request for a lease. The time to live is rounded up to whole seconds.</summary>
    public static void WriteGrantLease(ProtoWriter writer, LeaseId lease, TimeSpan timeToLive)
    {
        long seconds = (long)Math.Ceiling(timeToLive / TimeSpan.FromSeconds(1));
        new GrantLeaseProto(lease.Value, seconds).Write(writer, StoreRequestProto.GrantLeaseField);
    }

    /// <summary>Writes a request for the end of a lease.</summary>
    public static void WriteRevokeLease(ProtoWriter writer, LeaseId lease) =>
        new RevokeLeaseProto(lease.Value).Write(writer, StoreRequestProto.RevokeLeaseField);

    /// <summary>Writes a request for the renewal of a lease.</summary>
    public static void WriteKeepAlive(ProtoWriter writer, LeaseId lease) =>
        new KeepAliveProto(lease.Value).Write(writer, StoreRequestProto.KeepAliveField);

    /// <summary>
    /// Writes the command of a leader that ends expired leases. It takes effect only in an entry of this term, and only
    /// for these grants.
    /// </summary>
    public static void WriteExpireLeases(ProtoWriter writer, ulong term, ReadOnlySpan<LeaseExpiry> leases)
    {
        int mark = writer.BeginMessage(StoreRequestProto.ExpireLeasesField);
        new ExpireLeasesProto(term).Write(writer);
        foreach (LeaseExpiry expiry in leases)
            new ExpiryProto(expiry.Lease, expiry.Grant).Write(writer, ExpireLeasesProto.ExpiriesField);
        writer.EndMessage(mark);
    }

    /// <summary>
    /// Checks a request before it is proposed: its form, the limits, and that no branch puts a key twice, or puts and
    /// deletes it. Every voter can apply a request that passes. Never throws.
    /// </summary>
    /// <param name="request">The <c>StoreRequest</c> message.</param>
    /// <param name="limits">The limits.</param>
    /// <param name="kind">The kind of request; 0 if it cannot be read.</param>
    /// <param name="refusal">The error message; null if the request passes.</param>
    public static bool Check(
        ReadOnlySpan<byte> request,
        StoreLimits limits,
        out StoreRequestKind kind,
        out string? refusal
    )
    {
        StoreRequestChecker checker = new(limits);
        bool passed = checker.Check(request, out kind);
        refusal = checker.Refusal;
        return passed;
    }

    /// <summary>Reads the lease of a grant, revoke or keep-alive request.</summary>
    /// <exception cref="WireFormatException">The request is not one of these, or malformed.</exception>
    public static LeaseId ReadLease(ReadOnlySpan<byte> request) =>
        StoreRequestProto.Read(request) switch
        {
            { HasGrantLease: true } read => new(GrantLeaseProto.Read(read.GrantLease).Lease),
            { HasRevokeLease: true } read => new(RevokeLeaseProto.Read(read.RevokeLease).Lease),
            { HasKeepAlive: true } read => new(KeepAliveProto.Read(read.KeepAlive).Lease),
            _ => throw new WireFormatException("a request is not a lease request"),
        };

    // Answers.

    /// <summary>Reads the answer to a transaction.</summary>
    /// <exception cref="StoreException">The answer is an error.</exception>
    /// <exception cref="WireFormatException">The answer is malformed, or of another kind.</exception>
    public static TransactionResult ReadTransactionResult(ReadOnlySpan<byte> response)
    {
        StoreResponseProto answer = StoreResponseProto.Read(response);
        if (!answer.HasTransaction)
            throw Unexpected(answer);
        TransactionResultProto result = TransactionResultProto.Read(answer.Transaction);
        return new TransactionResult(result.Succeeded, result.Revision, result.Results.Select(ReadOperationResult));
    }

    /// <summary>Writes the answer to a grant or keep-alive; with 0, the answer to a revocation.</summary>
    public static void WriteLeaseResult(ProtoWriter writer, long timeToLiveSeconds) =>
        new LeaseResultProto(timeToLiveSeconds).Write(writer, StoreResponseProto.LeaseField);

    /// <summary>
    /// Reads the answer to a grant, keep-alive or revocation. Returns the time to live; zero after a revocation.
    /// </summary>
    /// <exception cref="StoreException">The answer is an error.</exception>
    /// <exception cref="WireFormatException">The answer is malformed, or of another kind.</exception>
    public static TimeSpan ReadLeaseResult(ReadOnlySpan<byte> response)
    {
        StoreResponseProto answer = StoreResponseProto.Read(response);
        if (!answer.HasLease)
            throw Unexpected(answer);
        long seconds = LeaseResultProto.Read(answer.Lease).TimeToLiveSeconds;
        if (seconds is < 0 or > StoreLimits.MaxTimeToLiveSeconds)
            throw new WireFormatException("a TTL is out of range");
        return TimeSpan.FromSeconds(seconds);
    }

    /// <summary>Writes an error as an answer.</summary>
    public static void WriteError(ProtoWriter writer, StoreException error)
    {
        StoreErrorProto answer = error switch
        {
            NoQuorumException => new(StoreErrorCode.NoQuorum, error.Message),
            OutcomeUnknownException => new(StoreErrorCode.OutcomeUnknown, error.Message),
            CompactedException e => new(
                StoreErrorCode.Compacted,
                requestedRevision: e.RequestedRevision,
                compactedRevision: e.CompactedRevision
            ),
            LeaseNotFoundException e => new(StoreErrorCode.LeaseNotFound, lease: e.Lease.Value),
            LeaseExistsException e => new(StoreErrorCode.LeaseExists, lease: e.Lease.Value),
            InvalidStoreRequestException => new(StoreErrorCode.InvalidRequest, error.Message),
            _ => throw new ArgumentException($"{error.GetType().Name} has no place in an answer.", nameof(error)),
        };
        answer.Write(writer, StoreResponseProto.ErrorField);
    }

    /// <summary>Returns the error in an answer, or null.</summary>
    /// <exception cref="WireFormatException">The answer is malformed.</exception>
    public static StoreException? ReadError(ReadOnlySpan<byte> response) =>
        StoreResponseProto.Read(response) is { HasError: true } answer ? ReadErrorBody(answer.Error) : null;

    /// <summary>Reads a <c>KeyValue</c> message.</summary>
    internal static KeyValue ReadKeyValue(ReadOnlySpan<byte> bytes)
    {
        KeyValueView view = KeyValueView.Read(bytes);
        return new KeyValue(
            StoreKey.Copy(view.Key),
            view.Value.ToArray(),
            view.CreateRevision,
            view.ModRevision,
            view.Version,
            new LeaseId(view.Lease)
        );
    }

    private static OperationResult ReadOperationResult(ReadOnlySpan<byte> bytes)
    {
        OperationResultProto result = OperationResultProto.Read(bytes);
        if (result.Kind is < OperationKind.Get or > OperationKind.Delete)
            throw new WireFormatException("the result of an operation is of an unknown kind");
        return new OperationResult(result.Kind, result.Items.Select(ReadKeyValue), result.Count);
    }

    private static Exception Unexpected(in StoreResponseProto answer) =>
        answer.HasError
            ? ReadErrorBody(answer.Error)
            : new WireFormatException("a response does not match its request");

    private static StoreException ReadErrorBody(ReadOnlySpan<byte> bytes)
    {
        StoreErrorProto error = StoreErrorProto.Read(bytes);
        return error.Code switch
        {
            StoreErrorCode.NoQuorum => new NoQuorumException(error.Message),
            StoreErrorCode.OutcomeUnknown => new OutcomeUnknownException(error.Message),
            StoreErrorCode.Compacted => new CompactedException(error.RequestedRevision, error.CompactedRevision),
            StoreErrorCode.LeaseNotFound => new LeaseNotFoundException(new LeaseId(error.Lease)),
            StoreErrorCode.LeaseExists => new LeaseExistsException(new LeaseId(error.Lease)),
            StoreErrorCode.InvalidRequest => new InvalidStoreRequestException(error.Message),
            // An error of a later version. The request may have been carried out.
            _ => new OutcomeUnknownException(
                $"The response is an error of an unknown kind ({(int)error.Code}): {error.Message}"
            ),
        };
    }

    // Watches.

    /// <summary>Writes the request for a watch as a <c>WatchTarget</c> message.</summary>
    public static void WriteWatchRequest(ProtoWriter writer, WatchRequest request) =>
        new WatchTargetProto(request.Range.Start.Span, request.Range.End.Span, request.FromRevision).Write(writer);

    /// <summary>Reads the request for a watch.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    /// <exception cref="InvalidStoreRequestException">The request breaks a rule or exceeds a limit.</exception>
    public static WatchRequest ReadWatchRequest(ReadOnlySpan<byte> bytes, StoreLimits limits)
    {
        WatchTargetProto target = WatchTargetProto.Read(bytes);
        KeyInterval range = new(target.Start, target.End);
        if (StoreRequestChecker.RefuseRange(range, limits.MaxKeyBytes) is { } refusal)
            throw new InvalidStoreRequestException(refusal);
        if (target.FromRevision <= 0)
            throw new InvalidStoreRequestException("The start revision of a watch must be positive.");
        StoreKey first = StoreKey.Copy(range.Start);
        if (WellKnownKeys.IsUnwatched(range.Start))
            throw new InvalidStoreRequestException(WatchRequest.CannotWatch(first));
        KeyRange keys = range.IsSingle ? KeyRange.Single(first) : KeyRange.Between(first, StoreKey.Copy(range.End));
        return new WatchRequest(keys, target.FromRevision);
    }

    /// <summary>Reads a <c>WatchEvents</c> message; see <see cref="StateMachine.WatchBatch.Encoded"/>.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static WatchEvent[] ReadWatchEvents(ReadOnlySpan<byte> bytes, out long revision)
    {
        WatchEventsProto batch = WatchEventsProto.Read(bytes);
        revision = batch.Revision;
        return batch.Events.Select(ReadWatchEvent);
    }

    private static WatchEvent ReadWatchEvent(ReadOnlySpan<byte> bytes)
    {
        WatchEventProto change = WatchEventProto.Read(bytes);
        if (change.Kind is not (WatchEventKind.Put or WatchEventKind.Delete) || !change.HasItem)
            throw new WireFormatException("an event of a watch has no key, or is of an unknown kind");
        return new WatchEvent(change.Kind, ReadKeyValue(change.Item));
    }
}
