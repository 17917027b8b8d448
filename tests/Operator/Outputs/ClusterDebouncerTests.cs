using GitOpsOperator.Operator.Outputs;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Outputs;

public sealed class ClusterDebouncerTests
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly FakeTimeProvider _time = new();
    private readonly ClusterDebouncer _debouncer;

    public ClusterDebouncerTests() => _debouncer = new(Window, _time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Notifications_within_a_window_are_batched_and_deduplicated()
    {
        _debouncer.Notify(Of("a"));
        var waiting = _debouncer.WaitAsync(Token);
        _time.Advance(Window / 2);
        _debouncer.Notify(Of("b"));
        _debouncer.Notify(Of("a"));
        Assert.False(waiting.IsCompleted);
        _time.Advance(Window / 2);
        await waiting.WaitAsync(Token);

        Assert.Equal([Of("a"), Of("b")], _debouncer.TakeBatch().Clusters);
        Assert.Empty(_debouncer.TakeBatch().Clusters);
        Assert.False(_debouncer.WaitAsync(Token).IsCompleted);
    }

    [Fact]
    public async Task Notification_during_processing_goes_into_the_next_batch()
    {
        _debouncer.Notify(Of("a"));
        await PassAsync();
        Assert.Equal([Of("a")], _debouncer.TakeBatch().Clusters);
        _debouncer.Notify(Of("b"));

        await PassAsync();
        Assert.Equal([Of("b")], _debouncer.TakeBatch().Clusters);
    }

    [Fact]
    public async Task Deferred_clusters_wait_for_the_next_notification()
    {
        _debouncer.Notify(Of("a"));
        await PassAsync();
        _debouncer.AddToNextBatch(_debouncer.TakeBatch().Clusters);
        var waiting = _debouncer.WaitAsync(Token);
        _time.Advance(Window);
        Assert.False(waiting.IsCompleted);
        _debouncer.Notify();

        // The window starts on another thread at an unknown time, so keep advancing the clock.
        await Eventually.TrueAsync(
            () =>
            {
                _time.Advance(Window);
                return waiting.IsCompleted;
            },
            "the window is over",
            Token
        );
        await waiting;

        Assert.Equal([Of("a")], _debouncer.TakeBatch().Clusters);
    }

    private async Task PassAsync()
    {
        var waiting = _debouncer.WaitAsync(Token);
        _time.Advance(Window);
        await waiting.WaitAsync(Token);
    }

    private static ClusterKey Of(string name) => new("etcd", "default", name);
}
