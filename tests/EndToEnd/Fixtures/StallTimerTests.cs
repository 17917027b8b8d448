namespace GitOpsOperator.EndToEnd.Tests.Fixtures;

[Tier(Tier.Check)]
public sealed class StallTimerTests
{
    private readonly ManualClock _clock = new();
    private readonly StallTimer _timer;

    public StallTimerTests() => _timer = new(TimeSpan.FromSeconds(3), _clock);

    [Theory]
    [InlineData("aaa", false)]
    [InlineData("aaaa", true)]
    [InlineData("aaabbbccc", false)]
    [InlineData("ababa", true)]
    public void Timer_expires_only_if_no_new_state_appears(string stateEachSecond, bool expires)
    {
        foreach (var state in stateEachSecond)
        {
            _clock.Seconds++;
            _timer.Observe($"{state}");
        }

        Assert.Equal(expires, _timer.HasExpired);
    }

    [Fact]
    public void Pause_of_the_test_process_does_not_expire_the_timer()
    {
        _timer.Observe("a");
        _clock.Seconds += 600;
        _timer.Observe("a");

        Assert.False(_timer.HasExpired);
    }

    private sealed class ManualClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
