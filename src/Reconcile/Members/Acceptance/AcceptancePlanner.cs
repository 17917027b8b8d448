using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Reconcile.Members.Acceptance;

/// <summary>The checks before a manifest replaces the accepted spec, for a database that accepts a manifest as a whole.</summary>
/// <param name="revision">Null in a plan, which omits the review hold.</param>
/// <param name="held">The hold in the cluster's record, or null.</param>
public abstract class AcceptancePlanner<TLive, TStep>(TLive live, ManifestRevision? revision, HeldCommit? held)
    where TLive : LiveState
{
    protected abstract StorageChange Storage { get; }

    /// <summary>The TLS mode of the manifest, and the modes that clients may use now.</summary>
    protected abstract (TlsMode Desired, IEnumerable<TlsMode?> InUse) TlsModes { get; }

    /// <summary>The backups that the manifest would delete earlier, or null.</summary>
    protected abstract DataEffect? BackupLoss { get; }

    /// <summary>
    /// Returns null if the manifest can be accepted. No approval is offered for a manifest that would be refused afterward. The review
    /// is checked last, because it needs the plan of a change that can run.
    /// </summary>
    public Decision<TStep>? DecideObjection() =>
        DecideRefusal() ?? DecideOwnBlock() ?? (BackupLoss is { } loss ? DecideApprovalBlock(loss) : null) ?? DecideReviewHold();

    public Decision<TStep>.Refused? DecideRefusal() => DecideStorageRefusal() ?? DecideOwnRefusal() ?? DecideTlsRefusal();

    protected abstract Decision<TStep>.Refused? DecideOwnRefusal();

    protected abstract Decision<TStep>? DecideOwnBlock();

    /// <summary>Returns null if the effect is approved.</summary>
    protected abstract Decision<TStep>? DecideApprovalBlock(DataEffect effect);

    protected abstract PlanForecast ComputePlan(TLive start);

    protected abstract TStep RecordHold(HeldCommit hold, string reason);

    /// <summary>Returns an event after which a riskier plan may match its review again, or null.</summary>
    protected virtual Decision<TStep>? DecideWaitBeforeHold() => null;

    protected virtual string SuggestStorageFix(string acceptedSize) =>
        $"Keep the accepted spec.storage{acceptedSize}, or restore a backup into a new cluster";

    /// <summary>The record stores the reviewed plan first, or a restart of the operator would release the change.</summary>
    private Decision<TStep>? DecideReviewHold()
    {
        var storedPlan = held?.Commit == revision?.Commit ? held?.Reviewed : null;
        if (revision is null || ReviewHold.Decide(revision.ReviewedPlan ?? storedPlan, live, ComputePlan) is not { } hold)
        {
            return null;
        }

        return DecideWaitBeforeHold()
            ?? (
                storedPlan == hold.Reviewed
                    ? new Decision<TStep>.Blocked(hold.Blocker)
                    : new Decision<TStep>.Act(RecordHold(new(revision.Commit, hold.Reviewed), "the change is on hold"))
            );
    }

    private Decision<TStep>.Refused? DecideStorageRefusal() =>
        !Storage.IsPossible()
            ? new(
                ReconcileBlockers.StorageChange,
                "cannot shrink the volumes, or change their type or StorageClass",
                SuggestStorageFix(Storage.Before is MemberStorage.Persistent volume ? $" (size: {volume.Size})" : "")
            )
            : null;

    /// <summary>A pod keeps its mode until it restarts, so a second change during a rollout would cut off that pod's clients.</summary>
    private Decision<TStep>.Refused? DecideTlsRefusal() =>
        TlsModes is (not TlsMode.Allowed and var desired, var inUse)
        && inUse.Any(mode => mode is not (null or TlsMode.Allowed) && mode != desired)
            ? new(
                ReconcileBlockers.ClientsCutOff,
                "cannot switch directly between plaintext and required TLS, because neither clients nor replicas could connect",
                "Set tls: {client: {mode: Allowed}}, wait for Converged, and switch the clients. Then make this change again"
            )
            : null;
}
