namespace GitOpsOperator.Forge.Tests;

/// <summary>A stopped clock that immediately advances past delays of up to one second, such as the delay before a retry.</summary>
internal sealed class ShortDelaySkippingClock() : FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56))
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime > TimeSpan.Zero && dueTime <= TimeSpan.FromSeconds(1))
        {
            Advance(dueTime);
        }

        return timer;
    }
}
