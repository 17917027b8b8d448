using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Reconcile.Steps;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record Defragment(int Index) : EtcdStep, IStep<EtcdLive>, IGatedStep
    {
        TimeSpan? IStep<EtcdLive>.TimeLimit => EtcdEndpoint.LongStepLimit;

        int? IGatedStep.Subject => Index;

        // The member is unresponsive during defragmentation, so the quorum safety checks treat this step as a restart.
        GatedEffect IGatedStep.Effect => GatedEffect.Restarts;

        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(before).GetMemberName(Index),
                Sentence = $"defragment {GetNames(before).GetMemberName(Index)} to reclaim unused disk space",
                ClientImpact = "the member is unavailable for a few seconds per gigabyte of data",
                Risk = before.Voters.Count() <= 2 ? RiskClass.Outage : RiskClass.Availability,
                Undo = "not needed, because defragmentation frees only unused space",
                IsMinor = false,
                // The manifest's maintenance schedule counts as a maintenance window.
                IsDisruptive = before.MaintenanceDue is null,
            };

        /// <remarks>
        /// The step stores the defragmentation in the cluster record. If another operator instance takes over, the record shows that the
        /// unresponsive member still has its data.
        /// </remarks>
        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var record = execution.Live.Record;
            if (record is not null && execution.Live.MaintenanceDue is not null)
            {
                record = record with { Defragmented = (record.Defragmented ?? new([])).With(Index) };
            }

            var markedRecord = record is null
                ? null
                : await WriteRecordAsync(record with { Defragmenting = Index }, execution.Live.RecordVersion);
            if (record is null || markedRecord is null)
            {
                return new StepOutcome.NotYet("the operator's record (ConfigMap) was modified concurrently");
            }

            if (await FindVoterChangeAsync(execution, cancellationToken) is { } change)
            {
                // Restore the record, so that the maintenance run does not skip this member.
                await WriteRecordAsync(execution.Live.Record!, markedRecord.Metadata.ResourceVersion);
                return new StepOutcome.NotYet(change);
            }

            await execution.GetEndpoint(Index).DefragmentAsync(cancellationToken);
            if (await WriteRecordAsync(record with { Defragmenting = null }, markedRecord.Metadata.ResourceVersion) is { } clearedRecord)
            {
                await execution.Objects.WaitForCacheAsync(clearedRecord, cancellationToken);
            }

            return Done;

            Task<V1ConfigMap?> WriteRecordAsync(EtcdRecord next, string? version) =>
                execution.Records.TryWriteAsync(execution.Live.Cluster, execution.Owner, next, version, contender: null, cancellationToken);
        }

        /// <summary>
        /// Describes a voter failure or an election since the observation, or returns null. Writing the record can take long enough for
        /// either event. An age limit cannot replace this check, because a consistently slow API server would always exceed it.
        /// </summary>
        private static async Task<string?> FindVoterChangeAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var changes = await Task.WhenAll(execution.Live.Voters.Where(MemberHealth.IsHealthyVoter).Select(DescribeChangeAsync));
            return changes.FirstOrDefault(change => change is not null);

            async Task<string?> DescribeChangeAsync(MemberLive voter) =>
                await execution.QueryStatusAsync(voter.Index, cancellationToken) switch
                {
                    null => $"{execution.Names.GetMemberName(voter.Index)} is not responding",
                    var status when status.LeaderId != MemberHealth.GetStatus(voter)?.LeaderId => "the etcd leader has changed",
                    _ => null,
                };
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => ShrinkDatabase(live, member));

        private static MemberLive ShrinkDatabase(EtcdLive live, MemberLive member) =>
            MemberHealth.GetStatus(member) is { } status
                ? member with
                {
                    Endpoint = new EndpointLive.Reachable(status with { DbSizeBytes = live.GetBytesInUse(status) }),
                }
                : member;
    }
}
