using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Makes the first member of a new cluster replicate another server, until the user ends the import.</summary>
internal static class ImportRules
{
    public static Decision<ValkeyStep> Decide(PlanningContext context, ImportSource importSource, ServerState server)
    {
        // Once the user has ended the import, an approval replaces whatever keeps it from completing.
        var importDecision = DecideImportOverwriteBlock(context, importSource, server) ?? DecideImport(context, importSource, server);
        var hasUserEndedImport = context.AcceptedSpec.Import is null;
        return hasUserEndedImport && importDecision.Blocker is { Approval: null } blocker
            ? DecideIncompleteImportPromotion(context, blocker, server)
            : importDecision;
    }

    private static Decision<ValkeyStep> DecideIncompleteImportPromotion(PlanningContext context, Blocker cause, ServerState importingServer)
    {
        var lossDescription =
            $"the copy has {Plural.Format(importingServer.Keys, "key")} and may lack writes, "
            + $"because the import cannot complete: {cause.Reason}. "
            + "If possible, fix that instead. If the source has stopped, do not start it without its data, because that can erase the copy";
        return context.DecideApprovalBlock(new("end import", $"{importingServer.RunId} {importingServer.History}", lossDescription))
            ?? BootstrapRules.DecidePromotionIfDataFits(context, importingServer);
    }

    private static Blocked? DecideImportOverwriteBlock(PlanningContext context, ImportSource importSource, ServerState importingServer)
    {
        var hasUnlinkedData = importingServer is { Keys: > 0, Follows: not ServerState.ImportedServer };
        var mayHaveOnlyCopy = importingServer.IsPrimary || context.Live.Source.State is { Keys: 0 };
        var mayEraseOnlyCopy = hasUnlinkedData && mayHaveOnlyCopy;
        if (!mayEraseOnlyCopy)
        {
            return null;
        }

        var (cause, fix) = importingServer.IsPrimary
            ? ("the member was promoted outside Git", "delete its pod and its PVC")
            : ("the source has no keys", "restore the source's data");
        return new Blocked(
            ValkeyBlockers.Importing,
            $"copying {importSource} again would erase data, because {cause}",
            $"To keep the member's data, remove spec.importFrom. Otherwise, {fix}"
        );
    }

    private static Decision<ValkeyStep> DecideImport(PlanningContext context, ImportSource importSource, ServerState importingServer)
    {
        if (context.Live.Source.Error is { } error)
        {
            return new Blocked(
                ValkeyBlockers.Importing,
                $"cannot query {importSource}: {error}",
                "Use a full name such as redis.NAMESPACE.svc in spec.importFrom, and allow the operator and the members to connect to it"
            );
        }

        if (context.Live.Source.State is not { } sourceServer)
        {
            return new Progress(WaitKind.DataTask, $"the import from {importSource}, which a plan does not check");
        }

        if (!sourceServer.CanBeImported)
        {
            return new Refused(
                ValkeyBlockers.Importing,
                $"cannot import {importSource}, because it is a replica, is newer than Redis 7.2, is in cluster mode, "
                    + "or uses more than 16 databases",
                "Name the primary in spec.importFrom, or create an empty cluster and copy the keys with a client"
            );
        }

        return importingServer switch
        {
            { Follows: not ServerState.ImportedServer } => DecideImportStart(context, importSource, sourceServer),
            { IsLinked: false } => DecideWaitForFirstCopy(context, importSource, importingServer),
            _ => DecideImportCutover(context, importSource, sourceServer, importingServer),
        };
    }

    private static Decision<ValkeyStep> DecideWaitForFirstCopy(
        PlanningContext context,
        ImportSource importSource,
        ServerState importingServer
    )
    {
        var logLocation = $"the log of pod {context.Live.Names.GetPod(index: 0)}";
        if (context.Live.Primary.IsOverdue && !importingServer.IsCopying)
        {
            return new Blocked(
                ValkeyBlockers.Importing,
                $"cannot replicate {importSource}",
                $"Check {logLocation}. The member must reach that server, and its default user must be allowed to replicate"
            );
        }

        return new Progress(WaitKind.DataTask, $"the first copy of {importSource}. See {logLocation} for the progress");
    }

    private static Decision<ValkeyStep> DecideImportCutover(
        PlanningContext context,
        ImportSource importSource,
        ServerState sourceServer,
        ServerState importingServer
    )
    {
        if (context.AcceptedSpec.Import is not null)
        {
            return BootstrapRules.DecidePromotionPrerequisites(context, importingServer)
                ?? new Blocked(
                    ValkeyBlockers.Importing,
                    $"the cluster replicates {importSource} and does not serve yet",
                    "Stop all writers, and then remove spec.importFrom"
                );
        }

        var hasCaughtUp = importingServer.History == sourceServer.History && importingServer.Offset >= sourceServer.Offset;
        if (!hasCaughtUp)
        {
            return new Progress(WaitKind.CatchUp, $"the last writes from {importSource}");
        }

        var emptyStart = new DataEffect(
            "import nothing",
            Before: "",
            $"{importSource} has no keys, so it may have lost its data in a restart"
        );
        var approvalBlock = importingServer.Keys == 0 ? context.DecideApprovalBlock(emptyStart) : null;
        return approvalBlock ?? BootstrapRules.DecidePromotionIfDataFits(context, importingServer);
    }

    private static Decision<ValkeyStep> DecideImportStart(PlanningContext context, ImportSource importSource, ServerState sourceServer)
    {
        if (new Version(sourceServer.Version.Major, sourceServer.Version.Minor) > context.AcceptedSpec.Version)
        {
            return new Blocked(
                ValkeyBlockers.Importing,
                $"{importSource} runs the newer release {sourceServer.Version}",
                "Raise spec.version"
            );
        }

        var neededMemory = sourceServer.UsedMemory * DataChecks.Headroom;
        if (context.AcceptedSpec.Resources.Limits.TryGetValue("memory", out var limit) && neededMemory >= (double)limit.Units)
        {
            return new Blocked(
                ValkeyBlockers.Importing,
                $"the data of {importSource} would not fit the memory limit of {limit}",
                "Raise the limit"
            );
        }

        return new Act(new StartImport(importSource));
    }
}
