namespace Paxtor.Tests.Fences;

/// <summary>
/// An owner of a lock with any token. It never learns that it has lost the lock, as if it were paused.
/// </summary>
public sealed class Owner(long token, params LockKey[] keys) : LockHandle
{
    public override LockKey Key => Keys.Count == 1 ? Keys[0] : LockKey.From(Keys);

    public override IReadOnlyList<LockKey> Keys { get; } = keys is [] ? ["invoice"] : keys;

    public override LockMode Mode => HeldIn;

    public LockMode HeldIn { get; init; }

    public override long Token => token;

    public override Pid Pid => default;

    public override CancellationToken Lost => CancellationToken.None;

    public override bool IsHeld => true;

    public override void ThrowIfLost() { }

    public override Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
