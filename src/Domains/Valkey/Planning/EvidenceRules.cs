using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Stores the facts on which the approval of a later failover depends, even during a suspension or an emergency stop.</summary>
internal static class EvidenceRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        if (context.Live is not { Obstacle: null, Record: { } record, IsPrimaryAhead: var isAhead })
        {
            return null;
        }

        if (isAhead != record.IsPrimaryAhead)
        {
            var reason = isAhead ? "the primary may have writes that no replica has" : "the primary no longer waits for a replica";
            return Store(record with { IsPrimaryAhead = isAhead }, reason);
        }

        // A plan omits the remaining steps, because they do not change its result.
        if (context.ComputePlan is null || RoleRules.ResumeOperation(context) is not null)
        {
            return null;
        }

        if (Disputes.IsDisputed(context.Live) != record.IsDisputed)
        {
            var reason = record.IsDisputed ? "no member has other data than the primary" : "a second primary may have served";
            return Store(record with { IsDisputed = !record.IsDisputed }, reason);
        }

        if (FailoverRules.Decide(context) is { } failover)
        {
            var beginsWait = failover.Blocker?.NeedsApproval() == true && !record.AwaitsApproval;
            return beginsWait ? Store(record with { AwaitsApproval = true }, "a failover needs an approval") : null;
        }

        // A primary in a crash loop responds for moments, which must not void the approval that is in review.
        var acceptsWrites = context.Live is { IsSettled: true, Primary.Server: { LacksReplica: not true, HasDiskError: false } };
        return record.AwaitsApproval && acceptsWrites
            ? Store(record with { AwaitsApproval = false, EndedWaits = record.EndedWaits + 1 }, "a primary accepts writes again")
            : null;
    }

    private static Act Store(ValkeyRecord record, string reason) => new(new WriteRecord(record, reason) { IsEvidence = true });
}
