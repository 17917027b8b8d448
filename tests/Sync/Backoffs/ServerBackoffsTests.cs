using GitOpsOperator.Sync.Backoffs;

namespace GitOpsOperator.Sync.Tests.Backoffs;

public sealed class ServerBackoffsTests
{
    private static readonly ServerCall Fetch = new(
        "host",
        "ana",
        "a",
        BackoffScope.Repository,
        new(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5))
    );
    private static readonly ServerCall Push = Fetch with { RejectionScope = BackoffScope.Pushes };

    private readonly FakeTimeProvider _time = new();
    private readonly ServerBackoffs _backoffs;

    public ServerBackoffsTests() => _backoffs = new(_time);

    [Theory]
    [InlineData(nameof(BackoffCause.LoginRejected), 1)]
    [InlineData(nameof(BackoffCause.ServerError), 2)]
    [InlineData(nameof(BackoffCause.RateLimited), 3)]
    public void Failed_push_suspends_only_the_calls_that_share_its_cause(string cause, int suspended)
    {
        ServerCall[] calls = [Push, Fetch, Fetch with { Repository = "b" }, Push with { Login = "bo" }, Push with { Server = "other" }];

        _backoffs.RecordFailure(Push, new(Enum.Parse<BackoffCause>(cause), "failed"));

        Assert.Equal(calls[..suspended], calls.Where(call => _backoffs.FindLongestBackoff(call) is not null));
    }

    [Theory, InlineData(null, 60), InlineData(-30, 5), InlineData(0, 5), InlineData(20, 20), InlineData(86_400, 3600)]
    public void Requested_delay_is_honored_within_limits(int? requested, int seconds)
    {
        var retryAfter = requested is { } value ? TimeSpan.FromSeconds(value) : (TimeSpan?)null;

        Assert.Equal(seconds, FailAndWait(new(BackoffCause.RateLimited, "failed", retryAfter)));
    }

    [Fact]
    public void Delay_doubles_until_a_call_succeeds()
    {
        var failure = new ServerFailure(BackoffCause.ServerError, "failed");
        Assert.Equal([5, 10, 20, 40, 80, 160, 320, 600, 600], Enumerable.Range(0, 9).Select(_ => FailAndWait(failure)).ToList());

        _backoffs.RecordSuccess(Fetch);

        Assert.Equal(5, FailAndWait(failure));
    }

    [Fact]
    public void Concurrent_result_does_not_shorten_a_backoff()
    {
        var longBackoff = _backoffs.RecordFailure(Fetch, new(BackoffCause.RateLimited, "first", TimeSpan.FromMinutes(30)));

        _backoffs.RecordFailure(Fetch, new(BackoffCause.RateLimited, "second"));
        _backoffs.RecordSuccess(Fetch);

        Assert.Equal(longBackoff, _backoffs.FindLongestBackoff(Fetch));
    }

    /// <returns>The number of seconds for which the failure suspended the call.</returns>
    private int FailAndWait(ServerFailure failure)
    {
        _backoffs.RecordFailure(Fetch, failure);
        var seconds = 0;
        for (; _backoffs.FindLongestBackoff(Fetch) is not null; seconds++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        return seconds;
    }
}
