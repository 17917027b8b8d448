using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Records;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Remembers the UID of each cluster that has backups in an object store, until a tombstone deletes the cluster. The list is stored in the
/// operator's namespace, so it distinguishes a lost cluster from a new one even if no status branch lists it. This class is thread-safe.
/// </summary>
internal sealed partial class BackedUpClusters(
    RepositoryRecords records,
    OperatorState state,
    TimeProvider time,
    ILogger<BackedUpClusters> logger
)
{
    /// <summary>Each line of the value has a cluster and its UID.</summary>
    private const string RecordKey = "backedUpClusters";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    private readonly ChangeSignal _changes = new();

    /// <summary>Null until <see cref="RunAsync"/> has read the stored list.</summary>
    private volatile ImmutableSortedDictionary<string, string>? _uids;

    public string Location => records.Location;

    /// <summary>Returns the UIDs by cluster, or null if the API server denies access to them.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<ImmutableSortedDictionary<string, string>?> ReadAsync(CancellationToken cancellationToken)
    {
        if (_uids is { } uids)
        {
            return uids;
        }

        var (text, isDenied) = await records.TryReadAsync(RecordKey, cancellationToken);
        var entries = (text ?? "").Split('\n').Select(line => line.Split(' ')).Where(words => words.Length == 2);
        return isDenied
            ? null
            : entries
                .DistinctBy(words => words[0])
                .ToImmutableSortedDictionary(words => words[0], words => words[1], StringComparer.Ordinal);
    }

    /// <summary>Follows the clusters' reports, and stores each change of the list. Only the active replica runs this.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        ImmutableSortedDictionary<string, string>? storedUids = null;
        while (true)
        {
            var changeCount = _changes.Count;
            try
            {
                storedUids ??= await StartTrackingAsync(cancellationToken);

                // An unchanged list is offered again, because the ConfigMap may have been deleted.
                if (_uids is { } uids && (uids != storedUids || !uids.IsEmpty))
                {
                    var text = string.Join('\n', uids.Select(entry => $"{entry.Key} {entry.Value}"));
                    storedUids = await records.WriteOptionalAsync(RecordKey, text, cancellationToken) ? uids : storedUids;
                }
            }
            catch (IOException exception)
            {
                LogFailed(exception.Message);
            }

            using var retry = new CancellationTokenSource(RetryInterval, time);
            await using var registration = retry.Token.Register(_changes.Notify);
            await _changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    public void Forget(ClusterKey cluster) => Update(uids => uids.Remove($"{cluster}"));

    private async Task<ImmutableSortedDictionary<string, string>?> StartTrackingAsync(CancellationToken cancellationToken)
    {
        if (await ReadAsync(cancellationToken) is not { } storedUids)
        {
            return null;
        }

        _uids = storedUids;
        state.Clusters.Changed += change => Track(change.Cluster);
        foreach (var report in state.Clusters.All)
        {
            Track(report.Cluster);
        }

        return storedUids;
    }

    private void Track(ClusterKey cluster) =>
        Update(uids =>
            state.Clusters.Find(cluster) switch
            {
                // The deletion of a namespace also deletes its applied objects, so their source decides which deletion was deliberate.
                (not AppliedSource.Name, { IsDeleted: true }) => uids.Remove($"{cluster}"),

                // A successor inherits the entry, because the backups remain, and because an approval applies to only one UID.
                (_, { Uid: { } uid, Desired: not ClusterReport.DeletedState } report)
                    when uids.ContainsKey($"{cluster}") || HasUploaded(report) => uids.SetItem($"{cluster}", uid),
                _ => uids,
            }
        );

    private static bool HasUploaded(ClusterReport report) =>
        report is { Backup.LastBackupAt: not null, Spec: { } spec } && JsonNode.Parse(spec)?["backup"]?["s3"] is not null;

    private void Update(Func<ImmutableSortedDictionary<string, string>, ImmutableSortedDictionary<string, string>> edit)
    {
        lock (_lock)
        {
            if (_uids is { } previousUids && edit(previousUids) is var uids && uids != previousUids)
            {
                _uids = uids;
                _changes.Notify();
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot record which clusters have backups: {Reason}")]
    private partial void LogFailed(string reason);
}
