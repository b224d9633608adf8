using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;

namespace Paxtor.Quorum.Wire;

/// <summary>
/// Encodes and decodes store requests and answers as protobuf (Protos/store.proto). Methods that read throw
/// <see cref="WireFormatException"/>. If an answer is an error, they throw its <see cref="StoreException"/>.
/// <see cref="StoreRequestChecker"/> checks requests.
/// </summary>
internal static partial class StoreCodec
{
    /// <summary>Writes a request for a transaction.</summary>
    public static void WriteTransaction(ProtoWriter writer, Transaction transaction)
    {
        int mark = writer.BeginMessage(StoreFields.RequestTransaction);
        foreach (ref readonly Compare compare in transaction.Compares.AsSpan())
            CompareView.Write(writer, StoreFields.TransactionCompare, in compare);
        foreach (ref readonly Operation operation in transaction.Then.AsSpan())
            OperationView.Write(writer, StoreFields.TransactionThen, in operation);
        foreach (ref readonly Operation operation in transaction.Else.AsSpan())
            OperationView.Write(writer, StoreFields.TransactionElse, in operation);
        writer.EndMessage(mark);
    }

    /// <summary>Writes a request for a lease. The time to live is rounded up to whole seconds.</summary>
    public static void WriteGrantLease(ProtoWriter writer, LeaseId lease, TimeSpan timeToLive)
    {
        int mark = writer.BeginMessage(StoreFields.RequestGrantLease);
        writer.Int64(1, lease.Value);
        writer.Int64(2, (long)Math.Ceiling(timeToLive / TimeSpan.FromSeconds(1)));
        writer.EndMessage(mark);
    }

    /// <summary>Writes a request for the end of a lease.</summary>
    public static void WriteRevokeLease(ProtoWriter writer, LeaseId lease) =>
        WriteLease(writer, StoreFields.RequestRevokeLease, lease);

    /// <summary>Writes a request for the renewal of a lease.</summary>
    public static void WriteKeepAlive(ProtoWriter writer, LeaseId lease) =>
        WriteLease(writer, StoreFields.RequestKeepAlive, lease);

    /// <summary>
    /// Writes the command of a leader that ends expired leases. It takes effect only in an entry of this term, and only
    /// for these grants.
    /// </summary>
    public static void WriteExpireLeases(ProtoWriter writer, ulong term, ReadOnlySpan<LeaseExpiry> leases)
    {
        int mark = writer.BeginMessage(StoreFields.RequestExpireLeases);
        writer.UInt64(1, term);
        foreach (LeaseExpiry expiry in leases)
        {
            int inner = writer.BeginMessage(2);
            writer.Int64(1, expiry.Lease);
            writer.Int64(2, expiry.Grant);
            writer.EndMessage(inner);
        }

        writer.EndMessage(mark);
    }

    /// <summary>Writes a transaction that deletes keys if all of them are attached to a lease.</summary>
    public static void WriteDeleteOfLease(ProtoWriter writer, long lease, ReadOnlySpan<StoreRecord> records)
    {
        int mark = writer.BeginMessage(StoreFields.RequestTransaction);
        foreach (StoreRecord record in records)
        {
            int inner = writer.BeginMessage(StoreFields.TransactionCompare);
            writer.Bytes(1, record.Key);
            writer.Int64(3, (int)CompareTarget.Lease);
            writer.Int64(4, (int)CompareOperator.Equal);
            writer.Int64(5, lease);
            writer.EndMessage(inner);
        }

        foreach (StoreRecord record in records)
        {
            int inner = writer.BeginMessage(StoreFields.TransactionThen);
            writer.Int64(1, (int)OperationKind.Delete);
            writer.Bytes(2, record.Key);
            writer.EndMessage(inner);
        }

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
    public static LeaseId ReadLease(ReadOnlySpan<byte> request)
    {
        ProtoReader reader = new(request);
        if (
            !reader.Next(out int field)
            || field
                is not (StoreFields.RequestGrantLease or StoreFields.RequestRevokeLease or StoreFields.RequestKeepAlive)
        )
            throw new WireFormatException("a request is not a lease request");
        ReadLease(reader.Bytes(), out long lease, out _, out _);
        return new LeaseId(lease);
    }

    /// <summary>Reads a <c>GrantLease</c>, <c>RevokeLease</c> or <c>KeepAlive</c> message.</summary>
    internal static void ReadLease(
        ReadOnlySpan<byte> bytes,
        out long lease,
        out long timeToLiveSeconds,
        out int unknownField
    )
    {
        lease = 0;
        timeToLiveSeconds = 0;
        unknownField = 0;
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    lease = reader.Int64();
                    break;
                case 2:
                    timeToLiveSeconds = reader.Int64();
                    break;
                default:
                    unknownField = field;
                    reader.Skip();
                    break;
            }
        }
    }

    /// <summary>Reads an <c>ExpireLeases.Expiry</c> message.</summary>
    internal static LeaseExpiry ReadExpiry(ReadOnlySpan<byte> bytes, out int unknownField)
    {
        ReadLease(bytes, out long lease, out long grant, out unknownField);
        return new LeaseExpiry(lease, grant);
    }

    private static void WriteLease(ProtoWriter writer, int field, LeaseId lease)
    {
        int mark = writer.BeginMessage(field);
        writer.Int64(1, lease.Value);
        writer.EndMessage(mark);
    }

    // Answers.

    /// <summary>Reads the answer to a transaction.</summary>
    /// <exception cref="StoreException">The answer is an error.</exception>
    /// <exception cref="WireFormatException">The answer is malformed, or of another kind.</exception>
    public static TransactionResult ReadTransactionResult(ReadOnlySpan<byte> response)
    {
        ProtoReader reader = new(Member(response, StoreFields.ResponseTransaction));
        bool succeeded = false;
        long revision = 0;
        OperationResult? first = null,
            second = null;
        List<OperationResult>? more = null;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case StoreFields.ResultSucceeded:
                    succeeded = reader.Bool();
                    break;
                case StoreFields.ResultRevision:
                    revision = reader.Int64();
                    break;
                case StoreFields.ResultOperation:
                    OperationResult result = ReadOperationResult(reader.Bytes());
                    if (first is null)
                        first = result;
                    else if (second is null)
                        second = result;
                    else
                        (more ??= [first, second]).Add(result);
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new TransactionResult(succeeded, revision, more?.ToArray() ?? CommonResults.Of(first, second));
    }

    /// <summary>Writes the answer to a grant or keep-alive; with 0, the answer to a revocation.</summary>
    public static void WriteLeaseResult(ProtoWriter writer, long timeToLiveSeconds)
    {
        int mark = writer.BeginMessage(StoreFields.ResponseLease);
        writer.Int64(1, timeToLiveSeconds);
        writer.EndMessage(mark);
    }

    /// <summary>
    /// Reads the answer to a grant, keep-alive or revocation. Returns the time to live; zero after a revocation.
    /// </summary>
    /// <exception cref="StoreException">The answer is an error.</exception>
    /// <exception cref="WireFormatException">The answer is malformed, or of another kind.</exception>
    public static TimeSpan ReadLeaseResult(ReadOnlySpan<byte> response)
    {
        ReadLease(Member(response, StoreFields.ResponseLease), out long seconds, out _, out _);
        if (seconds is < 0 or > StoreLimits.MaxTimeToLiveSeconds)
            throw new WireFormatException("a TTL is out of range");
        return TimeSpan.FromSeconds(seconds);
    }

    /// <summary>Writes an error as an answer.</summary>
    public static void WriteError(ProtoWriter writer, StoreException error)
    {
        int mark = writer.BeginMessage(StoreFields.ResponseError);
        writer.Int64(1, (int)CodeOf(error));
        switch (error)
        {
            case LeaseNotFoundException e:
                writer.Int64(3, e.Lease.Value);
                break;
            case LeaseExistsException e:
                writer.Int64(3, e.Lease.Value);
                break;
            case CompactedException e:
                writer.Int64(4, e.RequestedRevision);
                writer.Int64(5, e.CompactedRevision);
                break;
            default:
                writer.String(2, error.Message);
                break;
        }

        writer.EndMessage(mark);
    }

    /// <summary>Returns the error in an answer, or null.</summary>
    /// <exception cref="WireFormatException">The answer is malformed.</exception>
    public static StoreException? ReadError(ReadOnlySpan<byte> response)
    {
        ProtoReader reader = new(response);
        while (reader.Next(out int field))
        {
            if (field == StoreFields.ResponseError)
                return ReadErrorBody(reader.Bytes());
            reader.Skip();
        }

        return null;
    }

    /// <summary>Writes a record as a <c>KeyValue</c> message.</summary>
    internal static void WriteKeyValue(ProtoWriter writer, int field, StoreRecord record, bool omitsValue = false)
    {
        int mark = writer.BeginMessage(field);
        writer.Bytes(1, record.Key);
        writer.Bytes(2, omitsValue ? default : record.Value);
        writer.Int64(3, record.CreateRevision);
        writer.Int64(4, record.ModRevision);
        writer.Int64(5, record.Version);
        writer.Int64(6, record.Lease);
        writer.EndMessage(mark);
    }

    /// <summary>Reads a <c>KeyValue</c> message into a record of the tree.</summary>
    internal static StoreRecord ReadRecord(ReadOnlySpan<byte> bytes)
    {
        KeyValueView view = KeyValueView.Read(bytes);
        return new StoreRecord(view.Key, view.Value, view.CreateRevision, view.ModRevision, view.Version, view.Lease);
    }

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
        ProtoReader reader = new(bytes);
        OperationKind kind = default;
        long count = 0;
        KeyValue? first = null;
        List<KeyValue>? items = null;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case StoreFields.OperationResultKind:
                    kind = (OperationKind)reader.Int32();
                    break;
                case StoreFields.OperationResultCount:
                    count = reader.Int64();
                    break;
                case StoreFields.OperationResultItem:
                    KeyValue item = ReadKeyValue(reader.Bytes());
                    if (first is null)
                        first = item;
                    else
                        (items ??= [first]).Add(item);
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (kind is < OperationKind.Get or > OperationKind.Delete)
            throw new WireFormatException("the result of an operation is of an unknown kind");
        return first is null
            ? CommonResults.WithoutItems(kind, count)
            : new OperationResult(kind, items?.ToArray() ?? [first], count);
    }

    /// <summary>Returns the bytes of the expected field of a response.</summary>
    private static ReadOnlySpan<byte> Member(ReadOnlySpan<byte> response, int expected)
    {
        ProtoReader reader = new(response);
        while (reader.Next(out int field))
        {
            if (field == expected)
                return reader.Bytes();
            if (field == StoreFields.ResponseError)
                throw ReadErrorBody(reader.Bytes());
            reader.Skip();
        }

        throw new WireFormatException("a response does not match its request");
    }

    private static StoreErrorCode CodeOf(StoreException error) =>
        error switch
        {
            NoQuorumException => StoreErrorCode.NoQuorum,
            OutcomeUnknownException => StoreErrorCode.OutcomeUnknown,
            CompactedException => StoreErrorCode.Compacted,
            LeaseNotFoundException => StoreErrorCode.LeaseNotFound,
            LeaseExistsException => StoreErrorCode.LeaseExists,
            InvalidStoreRequestException => StoreErrorCode.InvalidRequest,
            _ => throw new ArgumentException($"{error.GetType().Name} has no place in an answer.", nameof(error)),
        };

    private static StoreException ReadErrorBody(ReadOnlySpan<byte> bytes)
    {
        ProtoReader reader = new(bytes);
        StoreErrorCode code = default;
        string message = "";
        long lease = 0,
            requested = 0,
            compacted = 0;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    code = (StoreErrorCode)reader.Int32();
                    break;
                case 2:
                    message = reader.String();
                    break;
                case 3:
                    lease = reader.Int64();
                    break;
                case 4:
                    requested = reader.Int64();
                    break;
                case 5:
                    compacted = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return code switch
        {
            StoreErrorCode.NoQuorum => new NoQuorumException(message),
            StoreErrorCode.OutcomeUnknown => new OutcomeUnknownException(message),
            StoreErrorCode.Compacted => new CompactedException(requested, compacted),
            StoreErrorCode.LeaseNotFound => new LeaseNotFoundException(new LeaseId(lease)),
            StoreErrorCode.LeaseExists => new LeaseExistsException(new LeaseId(lease)),
            StoreErrorCode.InvalidRequest => new InvalidStoreRequestException(message),
            // An error of a later version. The request may have been carried out.
            _ => new OutcomeUnknownException($"The response is an error of an unknown kind ({(int)code}): {message}"),
        };
    }

    // Watches.

    /// <summary>Writes the request for a watch as a <c>WatchTarget</c> message.</summary>
    public static void WriteWatchRequest(ProtoWriter writer, WatchRequest request)
    {
        writer.Bytes(1, request.Range.Start.Span);
        writer.Bytes(2, request.Range.End.Span);
        writer.Int64(3, request.FromRevision);
    }

    /// <summary>Reads the request for a watch.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    /// <exception cref="InvalidStoreRequestException">The request breaks a rule or exceeds a limit.</exception>
    public static WatchRequest ReadWatchRequest(ReadOnlySpan<byte> bytes, StoreLimits limits)
    {
        ProtoReader reader = new(bytes);
        KeyInterval range = default;
        ReadOnlySpan<byte> start = default;
        ReadOnlySpan<byte> end = default;
        long revision = 0;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    start = reader.Bytes();
                    break;
                case 2:
                    end = reader.Bytes();
                    break;
                case 3:
                    revision = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        range = new KeyInterval(start, end);
        if (StoreRequestChecker.RefuseRange(range, limits.MaxKeyBytes) is { } refusal)
            throw new InvalidStoreRequestException(refusal);
        if (revision <= 0)
            throw new InvalidStoreRequestException("The start revision of a watch must be positive.");
        StoreKey first = StoreKey.Copy(start);
        if (WellKnownKeys.IsUnwatched(start))
            throw new InvalidStoreRequestException(WatchRequest.CannotWatch(first));
        KeyRange keys = range.IsSingle ? KeyRange.Single(first) : KeyRange.Between(first, StoreKey.Copy(end));
        return new WatchRequest(keys, revision);
    }

    /// <summary>Writes a <c>WatchEvents</c> message.</summary>
    internal static void WriteWatchEvents(ProtoWriter writer, ReadOnlySpan<StoreChange> changes, long revision)
    {
        foreach (ref readonly StoreChange change in changes)
        {
            int mark = writer.BeginMessage(StoreFields.EventsEvent);
            writer.Int64(1, (int)change.Kind);
            if (change.Kind == WatchEventKind.Put)
            {
                WriteKeyValue(writer, 2, change.Record);
            }
            else
            {
                int inner = writer.BeginMessage(2);
                writer.Bytes(1, change.Record.Key);
                writer.Int64(4, change.Revision);
                writer.EndMessage(inner);
            }

            writer.EndMessage(mark);
        }

        writer.Int64(StoreFields.EventsRevision, revision);
    }

    /// <summary>Reads a <c>WatchEvents</c> message; see <see cref="WatchBatch.Encoded"/>.</summary>
    /// <exception cref="WireFormatException">The message is malformed.</exception>
    public static WatchEvent[] ReadWatchEvents(ReadOnlySpan<byte> bytes, out long revision)
    {
        ProtoReader reader = new(bytes);
        List<WatchEvent>? events = null;
        revision = 0;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case StoreFields.EventsEvent:
                    (events ??= []).Add(ReadWatchEvent(reader.Bytes()));
                    break;
                case StoreFields.EventsRevision:
                    revision = reader.Int64();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return events?.ToArray() ?? [];
    }

    private static WatchEvent ReadWatchEvent(ReadOnlySpan<byte> bytes)
    {
        ProtoReader reader = new(bytes);
        WatchEventKind kind = WatchEventKind.Put;
        KeyValue? item = null;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    kind = (WatchEventKind)reader.Int32();
                    break;
                case 2:
                    item = ReadKeyValue(reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (kind is not (WatchEventKind.Put or WatchEventKind.Delete) || item is null)
            throw new WireFormatException("an event of a watch has no key, or is of an unknown kind");
        return new WatchEvent(kind, item);
    }
}
