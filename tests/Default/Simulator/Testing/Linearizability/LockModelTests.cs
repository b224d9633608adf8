using Paxtor.Testing.Linearizability;

namespace Paxtor.Testing.Tests.Linearizability;

using LockOperation = RecordedOperation<LockInput, bool>;

/// <summary>Right and wrong histories of a lock in each mode.</summary>
public sealed class LockModelTests
{
    private static readonly LockMode Shared = LockMode.Shared;
    private static readonly LockMode Upgradeable = LockMode.Upgradeable;
    private static readonly LockMode Two = LockMode.Semaphore(2);

    [Fact]
    public void A_lock_has_one_holder_and_growing_tokens()
    {
        Right(Acquire(1, 2, 5), Release(3, 4, 5), Acquire(1, 6, 8));
        Wrong(Acquire(1, 2, 5), Acquire(1, 3, 8), Release(4, 6, 5));
        Wrong(Acquire(1, 2, 8), Release(3, 4, 8), Acquire(5, 6, 5));
    }

    [Fact]
    public void A_release_with_an_old_token_must_not_free_the_lock() =>
        Wrong(Acquire(1, 2, 5), Release(3, 4, 5), Acquire(5, 6, 8), Release(7, 8, 5), Acquire(9, 10, 9));

    [Fact]
    public void A_hold_may_be_lost_with_its_session()
    {
        Right(Acquire(1, 2, 5), Release(2, long.MaxValue, 5), Acquire(3, 9, 8));
        Wrong(Acquire(1, 2, 5), Acquire(3, 9, 8));
    }

    [Fact]
    public void Readers_meet_and_a_writer_meets_nobody()
    {
        Right(Acquire(1, 2, 5, Shared), Acquire(3, 4, 6, Shared), Release(5, 6, 5), Release(7, 8, 6), Acquire(5, 9, 7));
        Wrong(Acquire(1, 2, 5, Shared), Acquire(3, 4, 6, Shared), Release(5, 6, 5), Acquire(7, 8, 7));
        Wrong(Acquire(1, 2, 5), Acquire(3, 4, 6, Shared), Release(5, 6, 5));
    }

    [Fact]
    public void Readers_may_come_out_of_order_but_not_past_a_writer()
    {
        Right(Acquire(1, 2, 6, Shared), Acquire(3, 4, 5, Shared));
        Wrong(Acquire(1, 2, 6), Release(3, 4, 6), Acquire(5, 6, 5, Shared));
        Wrong(Acquire(1, 2, 6, Shared), Release(3, 4, 6), Acquire(5, 6, 5));
    }

    [Fact]
    public void A_semaphore_has_no_more_owners_than_its_limit()
    {
        Right(Acquire(1, 2, 5, Two), Acquire(3, 4, 6, Two), Release(5, 9, 5), Acquire(6, 7, 8, Two));
        Wrong(Acquire(1, 2, 5, Two), Acquire(3, 4, 6, Two), Acquire(5, 6, 8, Two), Release(7, 9, 5));
    }

    [Fact]
    public void A_reader_without_a_limit_may_join_a_full_semaphore_but_not_the_other_way_round()
    {
        Right(Acquire(1, 2, 5, Two), Acquire(3, 4, 6, Two), Acquire(5, 6, 7, Shared));
        Wrong(Acquire(1, 2, 5, Shared), Acquire(3, 4, 6, Shared), Acquire(5, 6, 7, Two));
    }

    [Fact]
    public void One_upgradeable_owner_stands_beside_readers_and_upgrades_without_them()
    {
        Right(Acquire(1, 2, 5, Upgradeable), Acquire(3, 4, 6, Shared), Release(5, 6, 6), Upgrade(3, 9, 5));
        Wrong(Acquire(1, 2, 5, Upgradeable), Acquire(3, 4, 6, Shared), Upgrade(5, 6, 5), Release(7, 8, 6));
        Wrong(Acquire(1, 2, 5, Upgradeable), Acquire(3, 4, 6, Upgradeable), Release(5, 6, 5));
        Wrong(Acquire(1, 2, 5, Upgradeable), Upgrade(3, 4, 5), Acquire(5, 6, 7, Shared));
    }

    [Fact]
    public void Only_an_upgradeable_owner_upgrades()
    {
        Wrong(Acquire(1, 2, 5, Shared), Upgrade(3, 4, 5));
        Wrong(Acquire(1, 2, 5, Upgradeable), Release(3, 4, 5), Upgrade(5, 6, 5));
    }

    private static void Right(params LockOperation[] history) =>
        Assert.Equal(LinearizabilityVerdict.Linearizable, LinearizabilityChecker.Check(new LockModel(), history));

    private static void Wrong(params LockOperation[] history) =>
        Assert.Equal(LinearizabilityVerdict.NotLinearizable, LinearizabilityChecker.Check(new LockModel(), history));

    private static LockOperation Acquire(long from, long to, long token, LockMode mode = default) =>
        new(1, from, to, new LockInput(LockAction.Acquire, token, mode), true);

    private static LockOperation Upgrade(long from, long to, long token) =>
        new(1, from, to, new LockInput(LockAction.Upgrade, token), true);

    private static LockOperation Release(long from, long to, long token) =>
        new(1, from, to, new LockInput(LockAction.Release, token), true);
}
