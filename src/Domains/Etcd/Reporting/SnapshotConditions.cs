using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class SnapshotConditions
{
    public static ImmutableArray<Condition> ReportSnapshot(EtcdLive live)
    {
        if (live.Record is not { Snapshot: { } snapshot })
        {
            return [];
        }

        if (ListAvailable(live) is not [var newest, .. var older])
        {
            return [ReportLost(live, "SnapshotKept", $"The last snapshot was {DescribeSnapshot(snapshot)}")];
        }

        var location = IsOnClaim(live, newest)
            ? $"on PVC {new EtcdNames(live.Cluster).SnapshotClaim}"
            : $"only in the object store, because {DescribeClaim(live)}";
        return
        [
            new(
                "SnapshotKept",
                true,
                "Verified",
                $"{DescribeSnapshot(newest)} is stored {location}"
                    + (newest.TestRestore is { } testRestore ? $". {DescribeTestRestore(testRestore)}" : "")
                    + (older.Length > 0 ? $". Older snapshots: {string.Join(", ", older.Select(DescribeSnapshot))}" : "")
            ),
        ];
    }

    /// <summary>Returns true if the cluster record lists snapshots, but none of them is on an intact PVC or in an object store.</summary>
    public static bool AreAllLost(EtcdLive live) => live.Record is { Snapshot: not null } && ListAvailable(live).Length == 0;

    private static KeptSnapshot[] ListAvailable(EtcdLive live) =>
        [.. KeptSnapshot.ListAll(live.Record!).Where(snapshot => snapshot.Object is not null || IsOnClaim(live, snapshot))];

    private static bool IsOnClaim(EtcdLive live, KeptSnapshot snapshot) =>
        live.SnapshotClaim is { IsLost: false } claim && snapshot.IsStoredOn(claim);

    private static Condition ReportLost(EtcdLive live, string type, string summary) =>
        new(
            type,
            false,
            StorageConditions.GetReason(VolumeHealth.FindProblem(live.SnapshotClaim) ?? VolumeProblem.Missing),
            $"No snapshot is available, because {DescribeClaim(live)}. {summary}. "
                + (live.SnapshotClaim is { IsLost: true, Terminating: false } ? "Delete the PVC. " : "")
                + $"To take a new snapshot, run gitops-operator snapshot {live.Cluster}"
        );

    private static string DescribeClaim(EtcdLive live) =>
        $"PVC {new EtcdNames(live.Cluster).SnapshotClaim} "
        + (VolumeHealth.FindProblem(live.SnapshotClaim) is { } error ? VolumeHealth.Describe(error) : "was replaced");

    private static string DescribeTestRestore(TestRestoreResult testRestore) =>
        testRestore.Content is { } content
            ? $"In a test restore, etcd {content.Version} was ready after {testRestore.Seconds} s"
                + $" and reported {Plural.Format(content.Keys, "key")} at revision {content.Revision}"
            : $"In a test restore, etcd was ready after {testRestore.Seconds} s";

    private static string DescribeSnapshot(KeptSnapshot snapshot)
    {
        var origin = snapshot.Object is { } name ? $"object {name}" : snapshot.Purpose;
        var time = snapshot.TakenAt is { } takenAt ? RestoreRequest.FormatTime(takenAt) : null;
        var details = new[] { origin, time }.OfType<string>().ToArray();
        return $"{snapshot.File} from etcd {snapshot.Version}{(details.Length > 0 ? $" ({string.Join(", ", details)})" : "")}";
    }

    public static ImmutableArray<Condition> ReportBackup(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { } record || context.Accepted.Spec.Backup is not { } backup)
        {
            return [];
        }

        var attempt = record.Scheduled;

        var summary = attempt?.LastSuccess is { } time
            ? $"The latest backup was taken at {RestoreRequest.FormatTime(time)}"
            : "There is no backup yet";
        if (attempt is { Error: null } && AreAllLost(context.Live))
        {
            return [ReportLost(context.Live, "BackedUp", summary)];
        }

        // The attempt fails only after the provisioning limit, but no new node helps if the volume is lost.
        if (ToolPod.ForSnapshot(context) is { IsVolumeUnreachable: true, Error: { } cause })
        {
            var remedy = KeptSnapshots.SuggestNewClaim(context, cause, isVolumeUnreachable: true);
            var message = $"{summary}. The next backup cannot start: {cause.TrimEnd('.')}{remedy}";
            return [new("BackedUp", false, "Failed", message)];
        }

        if (attempt is null)
        {
            return [new("BackedUp", null, "NotYet", "The first backup will be taken when a member is healthy")];
        }

        if (attempt.Error is { } error)
        {
            var failure = $"{summary}. The backup attempt at {RestoreRequest.FormatTime(attempt.AttemptedAt)} failed: {error}";
            var suggestion = KeptSnapshots.SuggestNewClaim(context, error, attempt.WasVolumeUnreachable).ToString();
            return [new("BackedUp", false, "Failed", failure + suggestion)];
        }

        var nextBackup = backup.GetNextStart(attempt.AttemptedAt, record.Incarnation);
        var outlook = nextBackup is { } dueAt ? $"The next backup is due at {RestoreRequest.FormatTime(dueAt)}" : "No backup is scheduled";
        return [new("BackedUp", true, "Verified", $"{summary}. {outlook}")];
    }
}
