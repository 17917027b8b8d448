using System.Threading.Channels;

namespace GitOpsOperator.Operator.Outputs;

/// <summary>
/// Collects change notifications for clusters. Notifications that arrive within one window form a single batch. Notifications that arrive
/// while the consumer processes a batch are included in the next batch.
/// </summary>
internal sealed class ClusterDebouncer(TimeSpan window, TimeProvider time)
{
    // One pending signal is enough, because the consumer always reads the latest state.
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly Lock _lock = new();
    private ImmutableSortedSet<ClusterKey> _changedClusters = [];
    private bool _haveAllChanged;

    public void Notify(ClusterKey cluster)
    {
        AddToNextBatch([cluster]);
        Notify();
    }

    public void NotifyAll()
    {
        lock (_lock)
        {
            _haveAllChanged = true;
        }

        Notify();
    }

    /// <summary>Wakes the consumer without marking a cluster as changed.</summary>
    public void Notify() => _signal.Writer.TryWrite(true);

    /// <summary>
    /// Adds clusters to the next batch without waking the consumer. Use this method for clusters that could not be processed.
    /// </summary>
    public void AddToNextBatch(IEnumerable<ClusterKey> clusters)
    {
        lock (_lock)
        {
            _changedClusters = _changedClusters.Union(clusters);
        }
    }

    /// <summary>Waits for a notification, and then waits for the debounce window so that more notifications can join the batch.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await _signal.Reader.ReadAsync(cancellationToken);
        await Task.Delay(window, time, cancellationToken);
        DiscardPendingSignals();
    }

    private void DiscardPendingSignals()
    {
        while (_signal.Reader.TryRead(out _))
        {
            // The next batch includes the changes that these signals announce.
        }
    }

    /// <summary>Returns the changed clusters and clears the set. The caller must either process or defer each cluster.</summary>
    public Batch TakeBatch()
    {
        lock (_lock)
        {
            var batch = new Batch(_changedClusters, _haveAllChanged);
            _changedClusters = [];
            _haveAllChanged = false;
            return batch;
        }
    }

    public readonly record struct Batch(ImmutableSortedSet<ClusterKey> Clusters, bool HaveAllChanged);
}
