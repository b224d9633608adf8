namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>A clock whose timers are 100 times as fast, so that pauses are short.</summary>
internal sealed class FastTime : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        System.CreateTimer(callback, state, dueTime / 100, period);
}
