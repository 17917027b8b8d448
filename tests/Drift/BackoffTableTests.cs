using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Drift.Tests;

public sealed class BackoffTableTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly BackoffTable<string, string> _table;

    public BackoffTableTests() => _table = new(new(Second, 60 * Second), _time);

    [Fact]
    public void Delay_doubles_for_the_failing_key_only()
    {
        _table.RecordFailure("a", "first");
        _table.RecordFailure("a", "second");
        _table.RecordFailure("b", "other");

        _time.Advance(Second);
        Assert.Equal(("second", null), (_table.FindActiveBackoff("a")?.Reason, _table.FindActiveBackoff("b")?.Reason));

        _time.Advance(Second);
        Assert.Null(_table.FindActiveBackoff("a"));
        Assert.Equal(2, _table.FindLastFailure("a")!.Failures);
    }

    [Fact]
    public void Discarded_key_starts_again_with_the_shortest_delay()
    {
        _table.RecordFailure("a", "first");
        _table.RecordFailure("b", "first");

        _table.KeepOnly(key => key == "b");
        _table.RecordFailure("a", "second");
        _table.RecordFailure("b", "second");

        Assert.Equal((Second, 2 * Second), (_table.FindActiveBackoff("a")!.Delay, _table.FindActiveBackoff("b")!.Delay));
    }
}
