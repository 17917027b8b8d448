using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class RequestCacheTests
{
    [Fact]
    public async Task New_request_does_not_visit_every_stored_response()
    {
        const int RequestCount = 1000;
        var clock = new CountingClock();
        var cache = new RequestCache(clock);

        foreach (var number in Enumerable.Range(0, RequestCount))
        {
            await cache.GetAsync($"{number}", () => Task.FromResult(number), _ => TimeSpan.FromMinutes(30));
        }

        Assert.InRange(clock.ReadCount, RequestCount, 5 * RequestCount);
    }

    private sealed class CountingClock : TimeProvider
    {
        public long ReadCount { get; private set; }

        public override long GetTimestamp() => ++ReadCount;
    }
}
