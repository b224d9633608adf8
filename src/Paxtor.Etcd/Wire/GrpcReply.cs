namespace Paxtor.Etcd.Wire;

/// <summary>The ways in which a call ends.</summary>
internal enum GrpcEnd
{
    /// <summary>The server sent a status: <see cref="GrpcReply.Code"/>.</summary>
    Status,

    /// <summary>The connection failed, or the response is not gRPC. See <see cref="GrpcReply.Sent"/>.</summary>
    Broken,

    /// <summary>The response is larger than allowed.</summary>
    TooLarge,
}

/// <summary>The end of a call.</summary>
/// <param name="End">How it ended.</param>
/// <param name="Code">The server's status code.</param>
/// <param name="Message">The server's message, or what failed.</param>
/// <param name="Body">The response's message, if the code is <see cref="GrpcCode.Ok"/>.</param>
/// <param name="Sent">Whether a byte of the request's message may have been sent. If not, nothing happened.</param>
internal readonly record struct GrpcReply(GrpcEnd End, GrpcCode Code, string Message, byte[] Body, bool Sent)
{
    /// <summary>Whether the call succeeded.</summary>
    public bool IsOk => End == GrpcEnd.Status && Code == GrpcCode.Ok;

    /// <summary>Whether the user lacks the permission.</summary>
    public bool IsDenied => End == GrpcEnd.Status && Code == GrpcCode.PermissionDenied;

    /// <summary>A reply with the server's status.</summary>
    public static GrpcReply Of(GrpcCode code, string message, byte[] body) =>
        new(GrpcEnd.Status, code, message, body, Sent: true);

    /// <summary>A reply for a call that failed without a status.</summary>
    public static GrpcReply Broken(string message, bool sent) =>
        new(GrpcEnd.Broken, GrpcCode.Unavailable, message, [], sent);

    /// <summary>A reply for a response that is larger than allowed.</summary>
    public static GrpcReply TooLarge(string message) =>
        new(GrpcEnd.TooLarge, GrpcCode.ResourceExhausted, message, [], Sent: true);
}

/// <summary>gRPC's status codes.</summary>
internal enum GrpcCode
{
    Ok = 0,
    Canceled = 1,
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    AlreadyExists = 6,
    PermissionDenied = 7,
    ResourceExhausted = 8,
    FailedPrecondition = 9,
    Aborted = 10,
    OutOfRange = 11,
    Unimplemented = 12,
    Internal = 13,
    Unavailable = 14,
    DataLoss = 15,
    Unauthenticated = 16,
}
