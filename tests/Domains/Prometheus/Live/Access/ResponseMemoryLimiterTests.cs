using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live.Access;

/// <summary>Endless responses from one team's pods must use limited memory, and must not block the responses of other teams.</summary>
public sealed class ResponseMemoryLimiterTests : IDisposable
{
    private const int Usual = ResponseMemoryLimiter.MaxUsualBytes;
    private const int Large = Usual + 1;

    private readonly FakeTimeProvider _time = new();
    private readonly List<CancellationTokenSource> _sessions = [];
    private readonly ResponseMemoryLimiter _memory;

    public ResponseMemoryLimiterTests() => _memory = new(_time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Team_over_its_memory_share_waits_without_blocking_other_teams()
    {
        var ofA = Enumerable.Range(0, 100).Select(_ => Grow("a", Usual)).ToList();

        Assert.Equal((ResponseMemoryLimiter.ShareBytes / Usual) + 1, ofA.Count(request => request.Granted.IsCompleted));
        Assert.True(Grow("a", ResponseMemoryLimiter.QuotaExemptBytes).Granted.IsCompleted);
        Assert.True(Grow("b", Usual).Granted.IsCompleted);

        _memory.Release(ofA[0].Claim);
        await Task.WhenAny(ofA.Skip(3).Select(request => request.Granted)).WaitAsync(TestWaitLimit.Left, Token);
    }

    [Fact]
    public async Task Teams_take_turns_reading_large_responses()
    {
        var first = Grow("a", Large);
        var second = Grow("a", Large);
        var other = Grow("b", Large);
        Assert.False(other.Granted.IsCompleted);

        _memory.Release(first.Claim);
        await other.Granted.WaitAsync(TestWaitLimit.Left, Token);
        Assert.False(second.Granted.IsCompleted);

        _memory.Release(other.Claim);
        await second.Granted.WaitAsync(TestWaitLimit.Left, Token);
    }

    [Fact]
    public async Task Stalled_response_is_canceled_when_it_blocks_another_team()
    {
        var slow = Grow("a", Large).Claim.Session;
        Grow("b", Large);
        Assert.False(slow.IsCancellationRequested);

        _time.Advance(ResponseMemoryLimiter.MaxIdleTime);

        await Eventually.TrueAsync(() => slow.IsCancellationRequested, "the slow answer is ended", Token);
    }

    [Fact]
    public async Task Steady_response_is_canceled_only_when_its_turn_expires()
    {
        var steady = Grow("a", Large).Claim;
        _time.Advance(ResponseMemoryLimiter.MaxOverQuotaTime - TimeSpan.FromSeconds(1));
        await _memory.ReserveAsync(steady, Large + 1, Token);

        Grow("b", Large);
        Assert.False(steady.Session.IsCancellationRequested);

        _time.Advance(TimeSpan.FromSeconds(1));
        await Eventually.TrueAsync(() => steady.Session.IsCancellationRequested, "the turn is over", Token);
    }

    [Fact]
    public void Total_of_all_team_shares_is_capped()
    {
        var granted = Enumerable.Range(0, 100).Count(team => Grow($"{team}", Usual).Granted.IsCompleted);

        Assert.Equal((ResponseMemoryLimiter.AllSharesBytes / Usual) + 1, granted);
        Assert.True(Grow("another", ResponseMemoryLimiter.GuaranteedBytes).Granted.IsCompleted);
    }

    [Fact]
    public void Slow_response_is_not_canceled_for_a_request_from_the_same_team()
    {
        var slow = Grow("a", Large).Claim.Session;
        _time.Advance(ResponseMemoryLimiter.MaxOverQuotaTime);

        Assert.False(Grow("a", Large).Granted.IsCompleted);
        Assert.False(slow.IsCancellationRequested);
    }

    public void Dispose() => _sessions.ForEach(session => session.Dispose());

    private (ResponseMemoryLimiter.Reservation Claim, Task Granted) Grow(string account, int bytes)
    {
        _sessions.Add(new());
        var claim = new ResponseMemoryLimiter.Reservation(account, _sessions[^1]);
        return (claim, _memory.ReserveAsync(claim, bytes, _sessions[^1].Token));
    }
}
