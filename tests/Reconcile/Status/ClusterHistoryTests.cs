namespace GitOpsOperator.Reconcile.Tests.Status;

public sealed class ClusterHistoryTests
{
    [Fact]
    public void History_omits_waiting_bookkeeping_and_redundant_converged_events()
    {
        var messages = new List<string>();
        var history = new ClusterHistory(change => messages.Add(change.Text), TimeProvider.System);
        foreach (
            var (kind, text) in new[]
            {
                (ClusterEventKind.Converged, "converged at 1"),
                (ClusterEventKind.Bookkeeping, "label the pod"),
                (ClusterEventKind.Waiting, "waiting for x"),
                (ClusterEventKind.Converged, "converged at 2"),
                (ClusterEventKind.Step, "add a member"),
                (ClusterEventKind.Converged, "converged at 3"),
                (ClusterEventKind.Waiting, "waiting for x"),
                (ClusterEventKind.Converged, "converged at 4"),
            }
        )
        {
            history.Add(new(new("etcd", "default", "a"), kind, $"{kind}", text));
        }

        Assert.Equal(["add a member", "converged at 3"], messages);
        Assert.Equal(messages, history.Entries.Select(entry => entry.Text));
    }

    [Fact]
    public void Repeated_crash_is_reported_once_even_across_an_operator_restart()
    {
        var messages = new List<string>();
        var history = new ClusterHistory(change => messages.Add(change.Text), TimeProvider.System);
        history.Restore([new(DateTimeOffset.UnixEpoch, true, "UpdateFailed", "a-0 crashed at 10:11:12")]);
        history.Add(CreateEvent(ClusterEventKind.Blocked, "UpdateFailed", "a-0 crashed at 10:12:40"));
        history.Add(CreateEvent(ClusterEventKind.Waiting, "Waiting", "waiting for a-0"));
        history.Add(CreateEvent(ClusterEventKind.Blocked, "UpdateFailed", "a-0 crashed at 10:14:01"));
        Assert.Empty(messages);

        history.Add(CreateEvent(ClusterEventKind.Blocked, "UpdateFailed", "a-1 crashed at 10:14:01"));
        history.Add(CreateEvent(ClusterEventKind.Converged, "Converged", "converged"));
        history.Add(CreateEvent(ClusterEventKind.Blocked, "UpdateFailed", "a-1 crashed at 10:20:01"));
        Assert.Equal(["a-1 crashed at 10:14:01", "converged", "a-1 crashed at 10:20:01"], messages);

        static ClusterEvent CreateEvent(ClusterEventKind kind, string reason, string text) =>
            new(new("etcd", "default", "a"), kind, reason, text);
    }

    [Fact]
    public void History_keeps_restored_entries_and_evicts_the_oldest_at_its_limit()
    {
        var history = new ClusterHistory(_ => { }, TimeProvider.System);
        history.Restore([new(DateTimeOffset.UnixEpoch, true, "Step", "before")]);
        for (var number = 0; number < ClusterHistory.MaxEntries; number++)
        {
            Assert.Equal("before", history.Entries[0].Text);
            history.Add(new(new("etcd", "default", "a"), ClusterEventKind.Step, "Step", $"{number}"));
        }

        Assert.Equal(ClusterHistory.MaxEntries, history.Entries.Length);
        Assert.Equal("0", history.Entries[0].Text);
    }
}
