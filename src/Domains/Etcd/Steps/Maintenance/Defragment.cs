using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record Defragment(int Index) : EtcdStep, IStep<EtcdLive>, IGatedStep
    {
        TimeSpan? IStep<EtcdLive>.TimeLimit => EtcdEndpoint.LongStepLimit;

        int? IGatedStep.Subject => Index;

        // The member is unresponsive during defragmentation, so the quorum safety checks treat this step as a restart.
        GatedEffect IGatedStep.Effect => GatedEffect.Restarts;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"defragment {GetNames(liveBefore).GetMemberName(Index)} to reclaim unused disk space",
                ClientImpact = "the member is unavailable for a few seconds per gigabyte of data",
                Risk = liveBefore.Voters.Count() <= 2 ? RiskClass.Outage : RiskClass.Availability,
                Undo = "not needed, because defragmentation frees only unused space",
                IsMinor = false,
                // The manifest's maintenance schedule counts as a maintenance window.
                IsDisruptive = liveBefore.MaintenanceDueAt is null,
            };

        /// <remarks>
        /// The step stores the defragmentation in the cluster record. If another operator instance takes over, the record shows that the
        /// unresponsive member still has its data.
        /// </remarks>
        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            const string ConcurrentWrite = "the operator's record (ConfigMap) was modified concurrently";
            execution.EnsureFresh();
            if (execution.Live.Record is not { } originalRecord)
            {
                return new StepOutcome.NotYet(ConcurrentWrite);
            }

            var isScheduledMaintenance = execution.Live.MaintenanceDueAt is not null;
            var recordWithProgress = isScheduledMaintenance ? MarkMemberDefragmented(originalRecord) : originalRecord;
            var markedRecord = recordWithProgress with { Defragmenting = Index };
            var markedConfigMap = await TryWriteRecordAsync(markedRecord, execution.Live.RecordVersion, execution, cancellationToken);
            if (markedConfigMap is null)
            {
                return new StepOutcome.NotYet(ConcurrentWrite);
            }

            var markedVersion = markedConfigMap.Metadata.ResourceVersion;
            if (await FindVoterChangeAsync(execution, cancellationToken) is { } voterChange)
            {
                // Restore the record, so that the maintenance run does not skip this member.
                await TryWriteRecordAsync(originalRecord, markedVersion, execution, cancellationToken);
                return new StepOutcome.NotYet(voterChange);
            }

            await execution.GetEndpoint(Index).DefragmentAsync(cancellationToken);
            await ClearDefragmentingMarkAsync(markedRecord, markedVersion, execution, cancellationToken);
            return Done;
        }

        private static async Task ClearDefragmentingMarkAsync(
            EtcdRecord markedRecord,
            string markedVersion,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var clearedRecord = markedRecord with { Defragmenting = null };
            if (await TryWriteRecordAsync(clearedRecord, markedVersion, execution, cancellationToken) is { } configMap)
            {
                await execution.Objects.WaitForCacheAsync(configMap, cancellationToken);
            }
        }

        private static Task<V1ConfigMap?> TryWriteRecordAsync(
            EtcdRecord record,
            string? expectedVersion,
            EtcdExecution execution,
            CancellationToken cancellationToken
        ) =>
            execution.Records.TryWriteAsync(
                execution.Live.Cluster,
                execution.Owner,
                record,
                expectedVersion,
                contender: null,
                cancellationToken
            );

        private EtcdRecord MarkMemberDefragmented(EtcdRecord record) =>
            record with
            {
                Defragmented = (record.Defragmented ?? new([])).With(Index),
            };

        /// <summary>
        /// Describes a voter failure or an election since the observation, or returns null. Writing the record can take long enough for
        /// either event. An age limit cannot replace this check, because a consistently slow API server would always exceed it.
        /// </summary>
        private static async Task<string?> FindVoterChangeAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var healthyVoters = execution.Live.Voters.Where(MemberHealth.IsHealthyVoter);
            var changes = await Task.WhenAll(healthyVoters.Select(voter => QueryVoterForChangeAsync(voter, execution, cancellationToken)));
            return changes.FirstOrDefault(change => change is not null);
        }

        private static async Task<string?> QueryVoterForChangeAsync(
            MemberLive voter,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var currentStatus = await execution.QueryStatusAsync(voter.Index, cancellationToken);
            if (currentStatus is null)
            {
                return $"{execution.Names.GetMemberName(voter.Index)} is not responding";
            }

            var observedLeaderId = MemberHealth.GetStatus(voter)?.LeaderId;
            return currentStatus.LeaderId == observedLeaderId ? null : "the etcd leader has changed";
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
