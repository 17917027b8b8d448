using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Planning.Backups;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>Supplies etcd's facts to <see cref="BackupConditions"/>, and adds the approval that replaces the snapshot PVC.</summary>
internal static class EtcdBackupStatus
{
    public static ImmutableArray<Condition> ListConditions(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { } record)
        {
            return [];
        }

        var conditions = Read(context);
        var schedule = ScheduledSnapshots.FindSchedule(record, context.Live.Snapshot?.File);
        var keptSnapshots = conditions.ReportKeptSnapshots();
        return schedule is null ? keptSnapshots : keptSnapshots.Add(ReportSchedule(context, conditions, schedule));
    }

    public static BackupConditions Read(EtcdPlanningContext context)
    {
        var claim = context.Live.SnapshotClaim;
        var problem = VolumeHealth.FindProblem(claim);
        KeptSnapshot? FindSnapshot(StoredBackup backup) =>
            KeptSnapshot.ListAll(context.Record).FirstOrDefault(snapshot => snapshot.TakenAt.GetValueOrDefault() == backup.TakenAt);

        var catalog = KeptSnapshot.ReadCatalog(context.Record);
        return new(context.Live.Cluster, catalog, context.Names.SnapshotClaim, problem is null ? claim!.Uid : null)
        {
            Problem = new(
                StorageConditions.GetReason(problem ?? VolumeProblem.Missing),
                problem is null ? "was replaced" : VolumeHealth.Describe(problem.Value),
                BlocksNewClaim: problem == VolumeProblem.Lost
            ),
            DescribeOrigin = backup => FindSnapshot(backup) is { } snapshot ? $"etcd {snapshot.Version} {snapshot.Purpose}".Trim() : null,
            DescribeVerification = backup => FindSnapshot(backup)?.TestRestore is { } result ? DescribeTestRestore(result) : null,
        };
    }

    private static Condition ReportSchedule(EtcdPlanningContext context, BackupConditions conditions, BackupSchedule schedule)
    {
        var isOverdue = context.Live.IsBackupOverdue && context.Record is { Hibernates: false, Deleted: null };
        var condition = conditions.ReportSchedule(schedule, isOverdue);

        // The attempt fails only after the provisioning limit, but no new node helps if the volume is lost.
        var isLossReported = condition.Reason == conditions.Problem.Reason;
        if (!isLossReported && ToolPod.ForSnapshot(context) is { IsVolumeUnreachable: true, Error: { } error })
        {
            var remedy = KeptSnapshots.SuggestNewClaim(context, error, isVolumeUnreachable: true);
            return new(condition.Type, false, "Failed", $"The next backup cannot start: {error.TrimEnd('.')}{remedy}");
        }

        var suggestion = KeptSnapshots.SuggestNewClaim(context, schedule.Error, context.Record.Scheduled is { WasVolumeUnreachable: true });
        return condition with { Message = condition.Message + suggestion.ToString() };
    }

    private static string DescribeTestRestore(TestRestoreResult testRestore) =>
        testRestore.Content is { } content
            ? $"In a test restore, etcd {content.Version} was ready after {testRestore.Seconds} s"
                + $" and reported {Plural.Format(content.Keys, "key")} at revision {content.Revision}"
            : $"In a test restore, etcd was ready after {testRestore.Seconds} s";
}
