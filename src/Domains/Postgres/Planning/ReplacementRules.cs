using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Postgres.Steps.PostgresStep>;

namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Leads a <see cref="Replacement"/> through its stages.</summary>
internal static class ReplacementRules
{
    private const string FailedNodeAdvice = "If its node has failed, delete that Node. The operator resumes automatically";

    public static Act? DecideLoaderDeletion(PlanningContext context)
    {
        var key = context.Live.Record is { IsDeleted: false, Replacement: { NeedsLoader: true } replacement } ? replacement.Key : null;
        return context.Live.Loader is { IsTerminating: false } loader && loader.Key != key ? new(new DeleteLoader(loader.Uid)) : null;
    }

    /// <summary>Stores a new cluster's record together with its source, so that it can never start empty instead.</summary>
    public static Decision<PostgresStep> DecideCreation(PlanningContext context, PostgresRecord record)
    {
        var empty = record with { Spec = record.Spec with { Restore = null, Import = null } };
        return Replacement.FindKind(empty, record.Spec) is { } kind
            ? DecideStart(context, empty, kind)
            : new Act(new WriteRecord(record, "the cluster is new"));
    }

    /// <summary>Decides while no member may run, and rolls back before any other rule sees the new members fail.</summary>
    public static Decision<PostgresStep>? DecideExclusively(PlanningContext context)
    {
        var (record, live) = (context.Record, context.Live);
        if (record.Replacement is not { } replacement)
        {
            return record.HasData ? null : Decide(context);
        }

        if (!replacement.IsRequestedBy(context.Desired.Spec))
        {
            return (record.HasData ? null : DecideNewStart(context)) ?? RollBack(record, error: null);
        }

        // A restore or an import never rolls back by itself, because the former data is what the user wants to discard.
        var isUpgrade = replacement.Kind == ReplacementKind.Upgrade;
        return replacement.Stage switch
        {
            ReplacementStage.Loading when !record.HasData => Decide(context),
            ReplacementStage.Stopped => DeletionRules.DecideMemberShutdown(live) switch
            {
                Progress wait when live.IsReplacementOverdue && isUpgrade => RollBack(record, $"timed out waiting for {wait.Expected}"),
                Progress wait when live.IsReplacementOverdue => new Blocked(
                    PostgresBlockers.MemberDown,
                    $"still waiting for {wait.Expected}",
                    FailedNodeAdvice
                ),
                var shutdown => shutdown ?? DecideWhileStopped(context, replacement),
            },
            // The Service opens only after this write, because a later rollback would lose commits.
            ReplacementStage.Starting when CanServe(context) => new Act(
                new WriteRecord(record with { Replacement = null, AppliedSpec = replacement.Spec }, $"the {replacement.Noun} is complete")
            ),
            ReplacementStage.Starting when isUpgrade && HasStartFailed(live) => context.DecideWaitForMembers() is Blocked(var failure)
                ? RollBack(record, failure.Reason)
                : null,
            _ => null,
        };
    }

    /// <summary>Decides while the former members keep their roles. Returns null if no replacement needs this rule.</summary>
    public static Decision<PostgresStep>? Decide(PlanningContext context) =>
        context.Record.Replacement switch
        {
            null => DecideNewStart(context),
            { Stage: ReplacementStage.Loading } replacement => DecideWhileLoading(context, replacement),
            { Stage: ReplacementStage.RolledBack } when context.DecideWaitForMembers() is Progress restart => restart,
            { Stage: ReplacementStage.RolledBack } replacement => new Blocked(
                PostgresBlockers.ReplacementFailed,
                $"the {replacement.Noun} was rolled back without a loss of data: {replacement.Error}",
                "Revert the manifest. After fixing the cause, request the change again"
            ),
            _ => null,
        };

    /// <summary>One standby is enough for a durable commit, so a second one that lacks a node does not prolong the outage.</summary>
    private static bool CanServe(PlanningContext context) =>
        context.Live.HasPrimary
        && context.Replication.HasConfiguredPrimary
        && (context.AcceptedSpec.Size == 1 || context.Live.Standbys.Any(context.Live.IsHealthy));

    private static bool HasStartFailed(PostgresLive live) =>
        live.IsReplacementOverdue || live.Members.Any(member => member is { IsOverdue: true, Pod.HasFailed: true });

    /// <summary>Kubernetes never ends a pod on a failed node, so the new members could not start after the primary has stopped.</summary>
    private static Blocked? DecideStuckPodBlock(PostgresLive live)
    {
        var pods = live
            .Members.Where(member => member is { IsTerminating: true } or { Server: null, IsLoading: false, Pod.Address: not null })
            .Select(member => member.Pod!.Name)
            .Concat(live.Archiver is { MayBeStuck: true } ? [live.Names.ArchiverPod] : []);
        return live.HasPrimary && pods.FirstOrDefault() is { } name
            ? new(
                PostgresBlockers.MemberDown,
                $"cannot stop the cluster, because pod {name} is terminating or does not respond",
                FailedNodeAdvice
            )
            : null;
    }

    private static Decision<PostgresStep>? DecideNewStart(PlanningContext context)
    {
        var record = context.Record;
        if (Replacement.FindKind(record, context.Desired.Spec) is not { } kind)
        {
            return null;
        }

        // An upgrade needs the programs of the image that all members run.
        var awaitsRollout = kind == ReplacementKind.Upgrade && record.AppliedSpec != record.Spec;
        return awaitsRollout
            ? null
            : (record.HasData ? new AcceptanceRules(context).DecideObjection() : null) ?? DecideStart(context, record, kind);
    }

    private static Decision<PostgresStep> DecideStart(PlanningContext context, PostgresRecord record, ReplacementKind kind)
    {
        var (spec, topology) = (context.Desired.Spec, record.Topology);
        var (origin, refusal) = kind == ReplacementKind.Restore ? RestoreRules.Resolve(context.Live, spec) : default;

        // A cluster without data fills the same volume again after a correction.
        var replacement = new Replacement(kind, spec, record.Replacement?.Index ?? topology.NextIndex) { Origin = origin };
        var started = record with
        {
            Replacement = replacement,
            Topology = topology with { NextIndex = Math.Max(topology.NextIndex, replacement.Index + 1) },
        };
        return refusal is null
            ? DecideApproval(context, started)
                ?? (Decision<PostgresStep>)new Act(new WriteRecord(started, $"the {replacement.Noun} begins"))
            : new Refused(refusal);
    }

    private static Blocked? DecideApproval(PlanningContext context, PostgresRecord record) =>
        record.HasData && context.FindApprovalBlocker(record.Replacement!.Effect, record.ReplacementCount) is { } blocker
            ? new(blocker)
            : null;

    private static Decision<PostgresStep> DecideWhileLoading(PlanningContext context, Replacement replacement)
    {
        var (live, record) = (context.Live, context.Record);
        if (replacement.Kind == ReplacementKind.Upgrade && context.DecideWaitForMembers() is { } wait)
        {
            return wait;
        }

        if (replacement.Kind == ReplacementKind.Upgrade && live.Catalog is null)
        {
            return new Progress(WaitKind.Response, $"the primary's databases: {live.Primary!.Error}");
        }

        if (
            replacement.Kind == ReplacementKind.Restore
            && RestoreRules.FindRunningSourceRefusal(live, replacement.Spec.Restore!) is { } refusal
        )
        {
            return new Refused(refusal);
        }

        return (live.Loader?.Key == replacement.Key ? live.Loader : null) switch
        {
            { Timeline: { } timeline } when record.HasData => DecideApproval(context, record)
                ?? DecideStuckPodBlock(live)
                ?? AcceptanceRules.DecideCheckBlock(context)
                ?? new Act(new StopForReplacement(timeline)),
            { Timeline: { } timeline } => SwitchMembers(context, replacement, timeline),
            { Error: { } error, IsTerminating: false } => new Blocked(
                PostgresBlockers.ReplacementFailed,
                $"the {(replacement.Kind == ReplacementKind.Upgrade ? "rehearsal of the upgrade" : replacement.Noun)} has failed: {error}",
                $"No member has changed. Correct the manifest, or fix the cause and delete pod {live.Names.LoaderPod} to retry"
            ),
            _ => DecideLoaderStart(live),
        };
    }

    private static Decision<PostgresStep> DecideWhileStopped(PlanningContext context, Replacement replacement) =>
        (context.Live.Loader, replacement.Timeline) switch
        {
            (null, { } timeline) => SwitchMembers(context, replacement, timeline),
            ({ Timeline: { } timeline } loader, null) when loader.Key == replacement.Key => new Act(
                new WriteRecord(context.Record with { Replacement = replacement with { Timeline = timeline } }, "the data is upgraded")
            ),
            ({ Error: { } error } loader, null) when loader.Key == replacement.Key => RollBack(context.Record, error),
            // A quota or a policy must not keep the cluster stopped.
            (null, null) when (!context.Live.Refusals.IsEmpty || context.Live.IsReplacementOverdue) && !context.MayRun(new StartLoader()) =>
                RollBack(context.Record, $"cannot create pod {context.Live.Names.LoaderPod}"),
            _ => DecideLoaderStart(context.Live),
        };

    private static Decision<PostgresStep> DecideLoaderStart(PostgresLive live) =>
        live.Loader is null ? new Act(new StartLoader()) : new Progress(WaitKind.DataTask, $"pod {live.Names.LoaderPod} to finish");

    /// <summary>The volume's ID is recorded at once, so a volume that is lost now is never initialized as an empty database.</summary>
    private static Act SwitchMembers(PlanningContext context, Replacement replacement, int timeline)
    {
        var (record, topology) = (context.Record, context.Record.Topology);
        var previous = record.HasData ? record with { Replacement = null, Catalog = null } : null;
        var switched = AcceptanceRules.Accept(context, replacement.Spec) with
        {
            Topology = Topology.CreateSingle(new(replacement.Index, replacement.Key), topology.Term + 1) with
            {
                HighestTimeline = timeline,
                NextIndex = topology.NextIndex,
            },
            AppliedSpec = null,
            AwaitsPrimary = true,
            KeptIndexes =
            [
                .. record.KeptIndexes,
                .. topology.Members.Select(member => member.Index).Where(index => topology.Primary is null || index == topology.Primary),
            ],
            Generation = record.ReplacementCount,
            Window = null,
            Replacement = replacement with { Stage = ReplacementStage.Starting, Previous = previous },
        };
        return new(new WriteRecord(switched, $"{context.Live.GetName(replacement.Index)} replaces all members"));
    }

    /// <param name="error">Null if the manifest has withdrawn the replacement.</param>
    private static Act RollBack(PostgresRecord record, string? error)
    {
        var replacement = record.Replacement!;
        var restored = replacement.Previous ?? record;
        restored = restored with
        {
            Topology = restored.Topology with { Term = record.Topology.Term, NextIndex = record.Topology.NextIndex },
            Catalog = record.Catalog,
            Replacement = error is null ? null : replacement with { Stage = ReplacementStage.RolledBack, Previous = null, Error = error },
        };
        return new(new WriteRecord(restored, $"the {replacement.Noun} is {(error is null ? "withdrawn" : "rolled back")}"));
    }
}
