using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Makes the first member of a new cluster the primary, after any restore or import.</summary>
internal static class BootstrapRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        if (context.Record.Operation is not Operation.Bootstrap { Import: var source })
        {
            return null;
        }

        var member = context.Live.Primary;
        if (member is not { Server: { IsLoading: false, HasDiskError: false } server, Pod.IsTerminating: false })
        {
            return context.WaitFor(member);
        }

        // A manifest that is not accepted yet may name another file, or may withdraw the end of an import.
        var (accepted, desired) = (context.Accepted, context.Desired);
        var mayResumeImport = source is not null && accepted.Import is null && (desired.IsFromRecord || desired.Spec.Import is not null);
        if (mayResumeImport || (desired.Spec.Restore is { } restore && restore != accepted.Restore))
        {
            return desired.IsFromRecord ? RolloutRules.WaitForManifest() : new Progress("the manifest to be accepted");
        }

        if (RolloutRules.CheckVersions(context) is { } wrongVersion)
        {
            return wrongVersion;
        }

        if (source is null)
        {
            return CheckRestore(context, server) ?? PromoteIfDataFits(context, server);
        }

        // Once the user has ended the import, an approval replaces whatever keeps it from completing.
        var decision = Import(context, source, server);
        return accepted.Import is null && decision.Blocker is { Approval: null } blocker
            ? EndImportUnchecked(context, blocker, server)
            : decision;
    }

    /// <summary>A plan does not read the file.</summary>
    private static Decision<ValkeyStep>? CheckRestore(PlanningContext context, ServerState server) =>
        context.Accepted.Restore is { File: var file } && server is { Keys: 0, RunId: not ValkeyModel.PlannedId }
            ? context.RequireApproval(new("restore nothing", file, $"{file} has no keys, so the cluster would start empty"))
            : null;

    private static Decision<ValkeyStep> EndImportUnchecked(PlanningContext context, Blocker cause, ServerState copy)
    {
        var loss =
            $"the copy has {Plural.Format(copy.Keys, "key")} and may lack writes, because the import cannot complete: {cause.Reason}. "
            + "If possible, fix that instead. If the source has stopped, do not start it without its data, because that can erase the copy";
        return context.RequireApproval(new("end import", $"{copy.RunId} {copy.History}", loss)) ?? PromoteIfDataFits(context, copy);
    }

    private static Decision<ValkeyStep> Import(PlanningContext context, ImportSource source, ServerState copy)
    {
        if (copy is { Keys: > 0, Follows: not ServerState.ImportedServer } && (copy.IsPrimary || context.Live.Source.State is { Keys: 0 }))
        {
            var (cause, fix) = copy.IsPrimary
                ? ("the member was promoted outside Git", "delete its pod and its PVC")
                : ("the source has no keys", "restore the source's data");
            return new Blocked(
                ValkeyBlockers.Importing,
                $"copying {source} again would erase data, because {cause}",
                $"To keep the member's data, remove spec.importFrom. Otherwise, {fix}"
            );
        }

        if (context.Live.Source.Error is { } error)
        {
            return new Blocked(
                ValkeyBlockers.Importing,
                $"cannot query {source}: {error}",
                "Use a full name such as redis.NAMESPACE.svc in spec.importFrom, and allow the operator and the members to connect to it"
            );
        }

        if (context.Live.Source.State is not { } original)
        {
            return new Progress($"the import from {source}, which a plan does not check");
        }

        if (!original.CanBeImported)
        {
            return new Refused(
                ValkeyBlockers.Importing,
                $"cannot import {source}, because it is a replica, is newer than Redis 7.2, is in cluster mode, "
                    + "or uses more than 16 databases",
                "Name the primary in spec.importFrom, or create an empty cluster and copy the keys with a client"
            );
        }

        if (copy.Follows != ServerState.ImportedServer)
        {
            return StartImport(context, source, original);
        }

        if (!copy.IsLinked)
        {
            var log = $"the log of pod {context.Live.Names.GetPod(0)}";
            return context.Live.Primary.IsOverdue && !copy.IsCopying
                ? new Blocked(
                    ValkeyBlockers.Importing,
                    $"cannot replicate {source}",
                    $"Check {log}. The member must reach that server, and its default user must be allowed to replicate"
                )
                : new Progress($"the first copy of {source}. See {log} for the progress");
        }

        if (context.Accepted.Import is not null)
        {
            return CheckData(context, copy)
                ?? new Blocked(
                    ValkeyBlockers.Importing,
                    $"the cluster replicates {source} and does not serve yet",
                    "Stop all writers, and then remove spec.importFrom"
                );
        }

        if (copy.History != original.History || !(copy.Offset >= original.Offset))
        {
            return new Progress($"the last writes from {source}");
        }

        var emptyStart = new DataEffect("import nothing", "", $"{source} has no keys, so it may have lost its data in a restart");
        return (copy.Keys == 0 ? context.RequireApproval(emptyStart) : null) ?? PromoteIfDataFits(context, copy);
    }

    private static Decision<ValkeyStep> StartImport(PlanningContext context, ImportSource source, ServerState original)
    {
        if (new Version(original.Version.Major, original.Version.Minor) > context.Accepted.Version)
        {
            return new Blocked(ValkeyBlockers.Importing, $"{source} runs the newer release {original.Version}", "Raise spec.version");
        }

        return
            context.Accepted.Resources.Limits.TryGetValue("memory", out var limit)
            && original.UsedMemory * DataChecks.Headroom >= (double)limit.Units
            ? new Blocked(ValkeyBlockers.Importing, $"the data of {source} would not fit the memory limit of {limit}", "Raise the limit")
            : new Act(new StartImport(source));
    }

    private static Decision<ValkeyStep> PromoteIfDataFits(PlanningContext context, ServerState server) =>
        CheckData(context, server) ?? new Act(new Promote(0));

    /// <summary>A replica ignores maxmemory, so evictions would begin with the promotion.</summary>
    private static Decision<ValkeyStep>? CheckData(PlanningContext context, ServerState server)
    {
        const string Difference = "the copy may differ from its source, because it could not run some commands. See the log of its pod";
        if (server.HasSkippedCommands && context.RequireApproval(new("skipped commands", server.RunId, Difference)) is { } approval)
        {
            return approval;
        }

        if (context.Accepted.Settings.ListChangesFrom(server.Settings!).Any())
        {
            return new Act(new ApplySettings(0));
        }

        var limit = context.Accepted.Settings.GetMaxMemory();
        var effect = DataChecks.DescribeShortage(context.Accepted.Settings);
        var loss = $"maxmemory ({ByteSize.Format(limit)}) leaves no room for new data, so the primary {effect}";
        var isNearlyFull = server.Keys > 0 && context.Live.IsNearlyFull(context.Accepted.Settings);
        return isNearlyFull ? context.RequireApproval(new($"maxmemory {limit}", "", loss)) : null;
    }
}
