using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Steps.Snapshots;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Creates or replaces the cluster's record ConfigMap, using compare-and-swap on the observed resource version.</summary>
    public sealed record WriteRecord(EtcdRecord Record, string Reason) : EtcdStep
    {
        /// <summary>
        /// The name of another operator instance that also writes this cluster record. The step flags the conflict in the record, so that
        /// the other instance detects the conflict too. Null if no conflict exists.
        /// </summary>
        public string? Contender { get; init; }

        public RecordPurpose Purpose { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            Purpose switch
            {
                RecordPurpose.Restore => DescribeRestore(liveBefore, Record.Successor!.From!),
                RecordPurpose.Hibernation => DescribeHibernation(liveBefore),
                _ => KeptSnapshot.CompareRetention(liveBefore, Record.Accepted?.Spec)?.DescribeApprovedStep(liveBefore.Cluster.Name)
                    ?? new()
                    {
                        Symbol = StepSymbol.Change,
                        Subject = DescribeSubject(liveBefore),
                        Sentence = $"update the operator's record: {Reason}",
                        ClientImpact = "",
                        Risk = RiskClass.None,
                        Undo = "reapply the previous Kubernetes objects",
                        IsMinor = true,
                        IsDisruptive = Purpose != RecordPurpose.Bookkeeping,
                        Warning = SnapshotFailure.FindNewFailureWarning(liveBefore.Record, Record),
                    },
            };

        private string DescribeSubject(EtcdLive liveBefore) =>
            Purpose == RecordPurpose.PlannedDisruption && Record.Intent is EtcdIntent.Update or EtcdIntent.Remove
                ? GetNames(liveBefore).GetMemberName(Record.Intent.Index)
                : liveBefore.Cluster.Name;

        private static StepDescription DescribeRestore(EtcdLive liveBefore, EtcdRestore restore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence =
                    "permanently stop the current members and replace all cluster data with "
                    + restore.Describe(GetNames(liveBefore).SnapshotClaim),
                ClientImpact = "reads and writes fail until a new member has started from the snapshot",
                Risk = RiskClass.Data,
                ReplacesData = true,
                PermanentLoss = "all writes since the restored snapshot are lost",
                Undo = null,
                IsMinor = false,
                IsDisruptive = true,
            };

        private static StepDescription DescribeHibernation(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = "stop all members and keep their volumes",
                ClientImpact = "reads and writes fail until you set hibernate: false in the manifest",
                Risk = RiskClass.Outage,
                Undo = "set hibernate: false to restart the members from their volumes",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var live = execution.Live;
            var configMap = await execution.Records.TryWriteAsync(
                live.Cluster,
                execution.Owner,
                Record,
                live.RecordVersion,
                Contender,
                cancellationToken
            );
            if (configMap is null)
            {
                return new StepOutcome.NotYet("the operator's record (ConfigMap) was modified concurrently");
            }

            await execution.Objects.WaitForCacheAsync(configMap, cancellationToken);
            return Done;
        }

        /// <summary>
        /// Clears the observed etcd state if this write replaces the cluster with a new one or finishes reverting an import. In both cases,
        /// the operator stops querying the previous members.
        /// </summary>
        private EtcdLive ClearStaleObservation(EtcdLive live)
        {
            if (!AbandonsObservedMembers(live))
            {
                return live;
            }

            var stoppedMembers = live.Members.Select(member => new MemberLive(member.Index) { Claim = member.Claim });
            return live with { Membership = null, Members = [.. stoppedMembers] };
        }

        private bool AbandonsObservedMembers(EtcdLive live)
        {
            var isImporting = Record.Import is not null;
            if (live.Record is null || isImporting)
            {
                return false;
            }

            var replacesCluster = live.Record.Incarnation != Record.Incarnation;
            var revertsImport = !live.ForeignVoters.IsEmpty;
            return replacesCluster || revertsImport;
        }

        /// <summary>
        /// Returns the snapshot that is still pending in the simulation after this write. An on-demand snapshot remains pending until its
        /// result is recorded. A scheduled snapshot remains pending unless backups are disabled. New backup settings make one due
        /// immediately. Later ones are not simulated, because the model has no clock.
        /// </summary>
        private string? GetPendingSnapshot(EtcdLive live)
        {
            if (live.RequestedSnapshot is { } requestedFile && IsSnapshotStillPending(requestedFile))
            {
                return requestedFile;
            }

            var isDueAtOnce = ScheduledSnapshots.FindSchedule(Record) is { AttemptedAt: null } or { IsEdited: true };
            var startTime = Record.Scheduled?.AttemptedAt.AddMinutes(1) ?? DateTimeOffset.MinValue;
            return isDueAtOnce ? ScheduledSnapshots.FindDueSnapshot(Record, activeFile: null, startTime) : null;
        }

        private bool IsSnapshotStillPending(string file)
        {
            var isScheduled = ScheduledSnapshots.ParseStartTime(file) is not null;
            var areBackupsEnabled = Record.Accepted?.Spec.Backup is not null;
            var isResultRecorded = Record.LastRequestResult?.File == file;
            return isScheduled ? areBackupsEnabled : !isResultRecorded;
        }

        private bool IsMaintained(DateTimeOffset? dueAt) => Record.Accepted?.Spec.Maintenance is null || Record.LastMaintenance >= dueAt;

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var previousRecord = live.Record;
            var hasSameIntent = Record.Intent == previousRecord?.Intent;
            var hasSameFailedJoinCount = Record.FailedJoins == previousRecord?.FailedJoins;
            var hasSameSnapshot = Record.Snapshot == previousRecord?.Snapshot;
            var afterWrite = ClearStaleObservation(live) with
            {
                Record = Record,
                Import = Record.Import is null ? null : live.Import,
                RecordVersion = "written",
                Certificates = EtcdModel.SimulateTlsChange(
                    live.Certificates,
                    previousRecord?.Accepted?.Spec.Tls,
                    Record.Accepted?.Spec.Tls
                ),
                OtherWriter = live.OtherWriter is { } writer ? writer with { IsReported = Contender is not null } : null,
                MissingConnections = hasSameIntent ? live.MissingConnections : null,
                JoinIsDue = live.JoinIsDue && hasSameFailedJoinCount,
                RequestedSnapshot = GetPendingSnapshot(live),
                IsSnapshotOld = live.IsSnapshotOld && hasSameSnapshot,
                MaintenanceDueAt = IsMaintained(live.MaintenanceDueAt) ? null : live.MaintenanceDueAt,
            };
            return RetainedClaims.SeparateVolumesFromMembers(afterWrite);
        }
    }
}
