using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Backups;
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

        if (ListAvailableSnapshots(live) is not [var newestSnapshot, .. var olderSnapshots])
        {
            return [ReportLostSnapshots(live, "SnapshotKept", $"The last snapshot was {DescribeSnapshot(snapshot)}")];
        }

        var location = IsOnClaim(live, newestSnapshot)
            ? $"on PVC {new EtcdNames(live.Cluster).SnapshotClaim}"
            : $"only in the object store, because {DescribeClaimProblem(live)}";
        var message = $"{DescribeSnapshot(newestSnapshot)} is stored {location}";
        if (newestSnapshot.TestRestore is { } testRestore)
        {
            message += $". {DescribeTestRestore(testRestore)}";
        }

        if (olderSnapshots.Length > 0)
        {
            message += $". Older snapshots: {string.Join(", ", olderSnapshots.Select(DescribeSnapshot))}";
        }

        return [new("SnapshotKept", true, "Verified", message)];
    }

    public static BackupCatalog ReadAvailableCatalog(EtcdLive live) =>
        KeptSnapshot
            .ReadCatalog(live.Record!)
            .OnClaim(live.SnapshotClaim is { IsLost: false, Terminating: false } claim ? claim.Uid : null);

    /// <summary>Returns true if the cluster record lists snapshots, but none of them is on an intact PVC or in an object store.</summary>
    private static bool AreAllLost(EtcdLive live) => live.Record is { Snapshot: not null } && ListAvailableSnapshots(live).Length == 0;

    private static KeptSnapshot[] ListAvailableSnapshots(EtcdLive live) =>
        [.. KeptSnapshot.ListAll(live.Record!).Where(snapshot => snapshot.Object is not null || IsOnClaim(live, snapshot))];

    private static bool IsOnClaim(EtcdLive live, KeptSnapshot snapshot) =>
        live.SnapshotClaim is { IsLost: false } claim && snapshot.IsStoredOn(claim);

    private static Condition ReportLostSnapshots(EtcdLive live, string type, string summary)
    {
        var volumeProblem = VolumeHealth.FindProblem(live.SnapshotClaim) ?? VolumeProblem.Missing;
        var deletionAdvice = live.SnapshotClaim is { IsLost: true, Terminating: false } ? "Delete the PVC. " : "";
        var message =
            $"No snapshot is available, because {DescribeClaimProblem(live)}. {summary}. {deletionAdvice}"
            + $"To take a new snapshot, run gitops-operator snapshot {live.Cluster}";
        return new(type, false, StorageConditions.GetReason(volumeProblem), message);
    }

    private static string DescribeClaimProblem(EtcdLive live) =>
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
        var time = snapshot.TakenAt is { } takenAt ? StoredBackup.FormatTime(takenAt) : null;
        var details = new[] { origin, time }.OfType<string>().ToArray();
        var description = $"{snapshot.File} from etcd {snapshot.Version}";
        return details.Length == 0 ? description : $"{description} ({string.Join(", ", details)})";
    }

    /// <summary>Adds the fixes for etcd's snapshot PVC to the shared condition.</summary>
    public static ImmutableArray<Condition> ReportBackup(EtcdPlanningContext context)
    {
        var live = context.Live;
        if (live.Record is not { } record || ScheduledSnapshots.FindSchedule(record, live.Snapshot?.File) is not { } schedule)
        {
            return [];
        }

        var lastBackupText = schedule.LastSuccess is { } lastSuccessTime
            ? $"The latest backup was taken at {StoredBackup.FormatTime(lastSuccessTime)}"
            : "There is no backup yet";
        if (record.Scheduled is { Error: null } && AreAllLost(live))
        {
            return [ReportLostSnapshots(live, "BackedUp", lastBackupText)];
        }

        // The attempt fails only after the provisioning limit, but no new node helps if the volume is lost.
        if (ToolPod.ForSnapshot(context) is { IsVolumeUnreachable: true, Error: { } volumeError })
        {
            var remedy = KeptSnapshots.SuggestNewClaim(context, volumeError, isVolumeUnreachable: true);
            var message = $"{lastBackupText}. The next backup cannot start: {volumeError.TrimEnd('.')}{remedy}";
            return [new("BackedUp", false, "Failed", message)];
        }

        var isOverdue = live.IsBackupOverdue && record is { Hibernates: false, Deleted: null };
        var condition = schedule.CreateCondition(ReadAvailableCatalog(live), context.Names.SnapshotClaim, isOverdue);
        var suggestion = KeptSnapshots.SuggestNewClaim(context, schedule.Error, record.Scheduled is { WasVolumeUnreachable: true });
        return [condition with { Message = condition.Message + suggestion.ToString() }];
    }
}
