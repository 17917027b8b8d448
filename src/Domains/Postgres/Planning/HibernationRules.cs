using GitOpsOperator.Reconcile.Members.Hibernation;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Postgres.Steps.PostgresStep>;

namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Hibernates a Postgres. The primary keeps its role, so it resumes with its unlogged tables.</summary>
internal sealed class HibernationRules(PlanningContext context) : HibernationPlanner<PostgresStep>
{
    protected override bool IsRequested => context.Desired.Spec.Hibernate;

    protected override bool Hibernates => context.Record.Hibernates;

    protected override bool CanStart => context.AcceptedSpec.Hibernate && Volumes.AreIntact && RolloutRules.Decide(context) is null;

    protected override string StartCondition => "all members to be healthy and to have intact volumes";

    /// <summary>Each member has all data, so no backup is taken first.</summary>
    protected override bool HasSnapshot => true;

    protected override HibernatingVolumes Volumes => CountVolumes(context.Live);

    protected override string MissingVolumesOutcome => "If two members have their PVCs, the operator then repairs the third";

    public static HibernatingVolumes CountVolumes(PostgresLive live) =>
        new(live.Members.Count(member => member.Claim is { Terminating: false, IsUnbound: false }), live.Members.Length);

    public static bool DefersChange(PostgresDesired desired, PostgresLive live) =>
        live.Record is { Hibernates: true } record && desired.Spec.Hibernate && record.Spec != desired.Spec;

    protected override Decision<PostgresStep>? DecideSnapshot() => null;

    protected override Decision<PostgresStep> DecideStartRecording() =>
        new Act(
            new StartHibernation(context.Live.Cluster, context.Record with { Hibernates = true, AwaitsPrimary = true, IsApplied = false })
        );

    protected override string? FindDataRisk() =>
        context.Live.Members.Any(member => member is { LosesClaim: true, Pod.IsTerminating: false }) ? "a PVC is not intact" : null;

    protected override Decision<PostgresStep> DecideInterruption(string reason) => DecideWakeUp(reason);

    protected override Decision<PostgresStep>? DecideMemberShutdown() => DeletionRules.DecideMemberShutdown(context.Live);

    protected override Decision<PostgresStep>? DecideManifestRefusal() => new AcceptanceRules(context).DecideRefusal();

    protected override Decision<PostgresStep> DecideWakeUp(string reason) =>
        new Act(new WriteRecord(context.Record with { Hibernates = false, IsApplied = false }, reason));

    /// <summary>Hibernation can outlast the certificate, so the objects stay up to date.</summary>
    protected override Decision<PostgresStep> DecideWhileStopped() =>
        ObjectRules.DecideApply(context)
        ?? ObjectRules.DecideDriftRevert(context)
        ?? LifecycleRules.DecideCompletion(context)
        ?? new Converged();
}
