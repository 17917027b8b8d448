using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>Builds the status conditions that describe the snapshots and backups of an etcd cluster.</summary>
internal static class SnapshotConditions
{
    public static ImmutableArray<Condition> Snapshot(EtcdLive live)
    {
        if (live.Record is not { Snapshot: { } kept })
        {
            return [];
        }

        return
        [
            new(
                "SnapshotKept",
                true,
                "Verified",
                $"{Described(kept)} is stored on PVC {new EtcdNames(live.Cluster).SnapshotClaim}"
                    + (kept.Served is { } served ? $". {DescribeTestRestore(served)}" : "")
                    + (live.Record.Earlier is { } older ? $". Older snapshots: {string.Join(", ", older.Files.Select(Described))}" : "")
            ),
        ];
    }

    private static string DescribeTestRestore(TestRestoreResult served) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"In a test restore, {(served.Content is { By: var by } ? $"etcd {by}" : "etcd")} was ready after {served.Seconds} s"
        )
        + (
            served.Content is { } content
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $" and reported {content.Keys} {(content.Keys == 1 ? "key" : "keys")} at revision {content.Revision}"
                )
                : ""
        );

    private static string Described(KeptSnapshot kept)
    {
        string[] details =
        [
            .. new[]
            {
                kept.Object is { } name ? $"object {name}" : kept.For,
                kept.Taken is { } taken ? RestoreRequest.Shown(taken) : null,
            }.OfType<string>(),
        ];
        return $"{kept.File} from etcd {kept.Of}{(details.Length > 0 ? $" ({string.Join(", ", details)})" : "")}";
    }

    public static ImmutableArray<Condition> Backup(EtcdPlanningContext context)
    {
        if (
            context.Live.Record is not { Scheduled: var last, Incarnation: var incarnation }
            || context.Accepted.Spec.Backup is not { } backup
        )
        {
            return [];
        }

        var kept = last?.Kept is { } time ? $"The latest backup was taken at {RestoreRequest.Shown(time)}" : "There is no backup yet";
        var next = last is null ? null : backup.Next(last.Tried, incarnation);
        return
        [
            last switch
            {
                null => new("BackedUp", null, "NotYet", "The first backup will be taken when a member is healthy"),
                { Fault: { } fault } => new(
                    "BackedUp",
                    false,
                    "Failed",
                    $"{kept}. The backup attempt at {RestoreRequest.Shown(last.Tried)} failed: {fault}{KeptSnapshots.AnotherClaim(context)}"
                ),
                _ => new(
                    "BackedUp",
                    true,
                    "Verified",
                    next is { } due ? $"{kept}. The next backup is due at {RestoreRequest.Shown(due)}" : $"{kept}. No backup is scheduled"
                ),
            },
        ];
    }
}
