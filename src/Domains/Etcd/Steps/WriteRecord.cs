using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Create or replace the record, by compare-and-swap on the version observed.</summary>
    /// <param name="Why">What the new record says that the old one did not.</param>
    public sealed record WriteRecord(EtcdRecord Record, string Why) : EtcdStep
    {
        /// <summary>Another operator that is told by it that both write the record; null where there is none.</summary>
        public string? Contender { get; init; }

        /// <summary>It has the snapshot before a disruptive step taken again, so it waits for the same time as that step.</summary>
        public bool PrecedesDisruption { get; init; }

        /// <summary>It announces that a member is restarted with another version, or the snapshot right before that.</summary>
        internal bool BeginsAnotherVersion =>
            PrecedesDisruption || (Record is { Intent: EtcdIntent.Update { From: { } from }, Accepted.Spec.Version: var to } && from != to);

        public override StepDescription Describe(EtcdLive before)
        {
            if (PutsInPlace(before) is { } from)
            {
                return PutInPlace(before, from);
            }

            if (Record.Hibernates && before.Record is { Hibernates: false })
            {
                return StopMembers(before);
            }

            // A member that is silent after its own restart was announced is not lost.
            var announced = Announced(before);
            return new()
            {
                Symbol = StepSymbol.Change,
                Subject = announced is null ? before.Cluster.Name : Names(before).Member(announced.Index),
                Sentence = $"note in the record: {Why}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "the former objects are applied again",
                IsMinor = true,
                // What is announced takes effect before its own step, so that it waits for the same time.
                IsDisruptive = announced is not null || BeginsDeletion(before) || PrecedesDisruption,
            };
        }

        /// <summary>Returns whether a cluster with a quorum stops as a whole from here on.</summary>
        internal bool StopsCluster(EtcdLive before) =>
            before.Membership is not null && (BeginsDeletion(before) || PutsInPlace(before) is not null);

        /// <summary>Returns the restart or removal of a member that the record before does not announce. Null if there is none.</summary>
        private EtcdIntent? Announced(EtcdLive before) =>
            before.Record is { } record
            && record.Intent != Record.Intent
            && Record.Intent is EtcdIntent.Update or EtcdIntent.Remove { Reason: RemovalReason.Shrink }
                ? Record.Intent
                : null;

        /// <summary>Nobody uses a cluster that was never founded.</summary>
        private bool BeginsDeletion(EtcdLive before) =>
            before.Record is { ClusterId: not null, Deleted: null } && Record.Deleted is not null;

        /// <summary>Returns the snapshot that takes the place of all that is stored from here on. Null if there is none.</summary>
        private EtcdRestore? PutsInPlace(EtcdLive before) =>
            before.Record?.Successor is { IsRestored: false } && Record.Successor is { IsRestored: true } successor ? successor.From : null;

        private static StepDescription PutInPlace(EtcdLive before, EtcdRestore from) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence =
                    $"put {from.Describe(Names(before).SnapshotClaim)} in the place of all that the cluster has stored: its members "
                    + "stop for good",
                ClientImpact = "no reads or writes until a new member has started with it",
                Risk = RiskClass.Data,
                Undo = null,
                IsMinor = false,
                IsDisruptive = true,
            };

        private static StepDescription StopMembers(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence = "stop all members, and keep their volumes",
                ClientImpact = "no reads or writes until git says hibernate: false",
                Risk = RiskClass.Outage,
                Undo = "the members come back with what their volumes hold",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var live = execution.Live;
            var written = await execution.Records.TryWriteAsync(
                live.Cluster,
                execution.Owner,
                Record,
                live.RecordVersion,
                Contender,
                cancellationToken
            );
            if (written is null)
            {
                return new StepOutcome.NotYet("the record was changed by another writer since it was read");
            }

            await execution.Objects.AwaitAsync(written, cancellationToken);
            return Done;
        }

        /// <summary>
        /// Returns the state without answers of etcd: nobody lists the members of an earlier incarnation, and a cluster that was given back
        /// is not asked.
        /// </summary>
        private EtcdLive Unasked(EtcdLive live) =>
            live.Record is null
            || Record.Import is not null
            || (live.Record.Incarnation == Record.Incarnation && live.ForeignVoters.IsEmpty)
                ? live
                : live with
                {
                    Membership = null,
                    Members = [.. live.Members.Select(member => new MemberLive(member.Index) { Claim = member.Claim })],
                };

        /// <summary>
        /// What a person asks for stays asked until it is answered, and what is due until nobody wants backups any more. The first backup
        /// is due at once; when the others are, only the clock says.
        /// </summary>
        private string? Asked(EtcdLive live)
        {
            var asked = live.AskedSnapshot;
            var isDue = asked is not null && BackupSchedule.TimeOf(asked) is not null;
            if (asked is not null && (isDue ? Record.Accepted?.Spec.Backup is not null : Record.Answered?.File != asked))
            {
                return asked;
            }

            return Record.Scheduled is null ? BackupSchedule.Due(Record, underWay: null, DateTimeOffset.MinValue) : null;
        }

        private bool IsMaintained(DateTimeOffset? due) => Record.Accepted?.Spec.Maintenance is null || Record.Maintained >= due;

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            RetainedClaims.SetApart(
                Unasked(live) with
                {
                    Record = Record,
                    Import = Record.Import is null ? null : live.Import,
                    RecordVersion = "written",
                    Certificates = EtcdModel.Under(live.Certificates, live.Record?.Accepted?.Spec.Tls, Record.Accepted?.Spec.Tls),
                    OtherWriter = live.OtherWriter is { } other ? other with { IsTold = Contender is not null } : null,
                    MissingConnections = Record.Intent == live.Record?.Intent ? live.MissingConnections : null,
                    JoinIsDue = live.JoinIsDue && live.Record?.FailedJoins == Record.FailedJoins,
                    AskedSnapshot = Asked(live),
                    IsSnapshotOld = live.IsSnapshotOld && Record.Snapshot == live.Record?.Snapshot,
                    MaintenanceDue = IsMaintained(live.MaintenanceDue) ? null : live.MaintenanceDue,
                }
            );
    }
}
