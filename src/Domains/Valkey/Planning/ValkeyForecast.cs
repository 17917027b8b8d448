using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Deletion;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Computes the plans for a Valkey change and for its revert.</summary>
internal static class ValkeyForecast
{
    public static PlanForecast ComputePlan(ValkeyDesired desired, ValkeyLive initialLive)
    {
        var forecast = StopIfHibernationDefersChange(desired, CompleteIfImportAwaitsUser(desired, Simulate(desired, initialLive)));
        var isCreated = initialLive.Record?.Uid != forecast.End.Record?.Uid;
        var existingSpec = isCreated ? null : initialLive.Record?.Spec;
        var baselineSpec = existingSpec ?? desired.Spec with { Restore = null, Import = null };
        var changes = SpecChanges.List(baselineSpec, desired.Spec).Select(change => $"{change.Name} {change.Before} -> {change.After}");
        var actions = forecast.Actions;
        var summary = new PlanSummary(
            Add: actions.Count(step => step is AddReplica) + (isCreated ? 1 : 0),
            Remove: actions.Count(step =>
                step is RemoveReplica or Common(DeleteObject { Target.Kind: V1StatefulSet.KubeKind, Impact: not null })
            ),
            Replace: 0,
            Restart: actions.Count(step => step is RestartMember)
        );
        ImmutableArray<string> assumptions =
        [
            .. ListAssumptions(initialLive, forecast, summary),
            .. RotationReport.ListAssumptions(
                initialLive.Certificate?.Issued,
                forecast.End.Certificate?.Issued,
                desired.Spec.Tls,
                restartsMembers: false
            ),
        ];

        var location = desired.Manifest.Entry;
        var plan = forecast.ToPlan(desired, $"{location.Path}:{location.Line}", noun: "member") with
        {
            Change = [.. changes],
            Summary = summary,
            Assumptions = assumptions,
            DeletesCluster = desired.RequestsDeletion(initialLive.Record),
            ChangeEffects = [.. ClientEffects.List(desired, initialLive, actions)],
            NotChecked =
            [
                .. ImportRules.ListSkippedChecks(desired, initialLive),
                .. BackupSettings.ListSkippedChecks(existingSpec?.Backup, desired.Spec.Backup),
            ],
            EndsFailover = existingSpec?.Size > 1 && forecast.End.Record is { Size: 1, IsDeleted: false },
            Notes = [.. ClientEffects.ListRevertNotes(baselineSpec.Settings, desired.Spec.Settings)],
            Warnings =
            [
                .. ClientEffects.ListLostPermissions(baselineSpec, desired.Spec, areIncidental: true),
                .. ListWarnings(desired, initialLive),
                .. isCreated ? NamespaceIsolation.ListCreationWarnings(forecast.End.GetProtections(desired.Spec)) : [],
                .. RotationReport.ListWarnings(
                    initialLive.Certificate?.Issued,
                    forecast.End.Certificate?.Issued,
                    baselineSpec.Tls != desired.Spec.Tls
                ),
                .. ImportRules.ListWarnings(desired, initialLive),
                .. RestoreRules.ListWarnings(desired, initialLive),
            ],
        };
        return SettingChange.AddFindings(plan, ClientEffects.ListSettingChanges(baselineSpec, desired.Spec, initialLive));
    }

    /// <summary>A revert neither suspends the cluster again nor repeats a completed restore.</summary>
    public static PlanForecast? ComputeRevert(ValkeyDesired desired, ValkeyLive observed, ValkeyLive end)
    {
        if (observed.Record is not { IsDeleted: false, Spec: var accepted })
        {
            return null;
        }

        // Protecting published data loses nothing, so it must not count as irreversible.
        var approvals = desired.Manifest.Approvals.Add(end.GetProtections(accepted).ComputeApprovalDigest(desired.Cluster));
        var manifest = desired.Manifest with
        {
            Spec = accepted with { Restore = accepted.Restore == desired.Spec.Restore ? accepted.Restore : null },
            Annotations = desired
                .Manifest.Annotations.Remove(ClusterManifest.TombstoneAnnotation)
                .SetItem(ClusterManifest.ApprovalAnnotation, string.Join(',', approvals)),
            Suspend = false,
        };
        var revert = ComputePlan(desired with { Manifest = manifest }, end);

        // A full cache that stops evicting has an outage, but loses no key. The plan mentions the approval to resume evictions in a note.
        if (observed.WouldOnlyStopEvicting(desired.Spec.Settings) && revert.Stop?.Approval is { } approval)
        {
            manifest = manifest with
            {
                Annotations = manifest.Annotations.SetItem(ClusterManifest.ApprovalAnnotation, string.Join(',', approvals.Add(approval))),
            };
            return ComputePlan(desired with { Manifest = manifest }, end);
        }

        return revert;
    }

    public static Forecast<ValkeyLive, ValkeyStep> Simulate(ValkeyDesired desired, ValkeyLive start) =>
        Forecast.Simulate<ValkeyLive, ValkeyStep>(
            start.Cluster,
            start with
            {
                Slots = [.. start.Slots.Select(member => MarkIfStaysUnhealthy(start, member))],
            },
            ValkeyPlanner.Create(desired),
            (live, step) => step.ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite),
            ValkeyModel.PredictAfterWait,
            ListFigures,
            ListServices,
            isSuspended: desired.Manifest.IsSuspended
        );

    /// <summary>The first commit of an import only starts a copy that serves no client. The cutover has its own commit and plan.</summary>
    private static Forecast<ValkeyLive, ValkeyStep> CompleteIfImportAwaitsUser(
        ValkeyDesired desired,
        Forecast<ValkeyLive, ValkeyStep> forecast
    )
    {
        var isImporting = desired.Spec.Import is not null && forecast.End.Record?.Spec == desired.Spec;
        var awaitsUser =
            isImporting
            && ValkeyPlanner.Rules.Decide(new(desired, forecast.End)).Decision is Decision<ValkeyStep>.Progress(WaitKind.DataTask, _);
        return awaitsUser
            ? forecast with
            {
                Verdict = forecast.Steps.IsEmpty ? PlanVerdict.NothingToDo : PlanVerdict.Changes,
                Stop = null,
            }
            : forecast;
    }

    private static Forecast<ValkeyLive, ValkeyStep> StopIfHibernationDefersChange(
        ValkeyDesired desired,
        Forecast<ValkeyLive, ValkeyStep> forecast
    ) =>
        forecast.Stop is null && HibernationRules.DefersChange(desired, forecast.End)
            ? forecast with
            {
                Verdict = PlanVerdict.Suspended,
                Stop = HibernationReport.DeferredChange,
            }
            : forecast;

    private static IEnumerable<string> ListAssumptions(ValkeyLive start, Forecast<ValkeyLive, ValkeyStep> forecast, PlanSummary summary)
    {
        if (summary.Add + summary.Restart > 0)
        {
            yield return "each new pod gets a node, starts and synchronizes";
        }

        if (start.Record is { IsFenced: true } && forecast.Actions.Any(step => step is AddReplica or RestartMember))
        {
            yield return "the primary does not fail while a replica starts. Otherwise, the failover needs an approval";
        }

        if (start is { Record.IsDeleted: true, Primary.Claim: not null } && start.Record.Spec != forecast.End.Record?.Spec)
        {
            yield return "the data on the volumes fits the new memory settings. Otherwise, the change stops after the cluster has resumed";
        }

        if (forecast.Actions.Any(step => step is Common(GrowClaim)))
        {
            yield return "the storage driver expands the mounted volumes";
        }

        var planCompletes = forecast.Stop is null;
        if (planCompletes && start.Members.Any(member => member.Server is { HasDiskError: true } or { HasRewriteError: true }))
        {
            yield return "the members can write their files again";
        }

        if (planCompletes && start.Primary.Server is { IsFull: true })
        {
            yield return "the change makes room for new data";
        }
    }

    /// <summary>A follower of the wrong process recovers with the failover. A refused pod will not start in its grace period.</summary>
    private static MemberLive MarkIfStaysUnhealthy(ValkeyLive live, MemberLive member)
    {
        if (live.FollowsOrphanedPrimary(member))
        {
            return member with { IsOverdue = false };
        }

        return member with
        {
            IsOverdue = member.IsOverdue || member.IsPodRefused,
            StaysUnhealthy = member.IsOverdue || member.IsPodRefused || live.IsStalled(member),
        };
    }

    private static IEnumerable<string> ListServices(ValkeyLive live)
    {
        if (live.HasPrimary)
        {
            yield return "reads and writes fail without a primary";
        }

        if (live is { HasPrimary: true, IsPrimaryAlone: false })
        {
            yield return "writes fail until a replica has synchronized";
        }
    }

    private static ImmutableArray<PlanFigure> ListFigures(ValkeyLive liveBefore, ValkeyLive after) =>
        [
            new("primary", liveBefore.Primary.Index, after.Primary.Index, Prefix: $"{after.Names.ClientService}-"),
            new("synchronized replicas", CountLinkedReplicas(liveBefore), CountLinkedReplicas(after)),
        ];

    /// <summary>After a handover, the other replicas stay synchronized through the previous primary until they are attached.</summary>
    private static int CountLinkedReplicas(ValkeyLive live) => live.Replicas.Count(member => member.Server is { HasContact: true });

    private static IEnumerable<string> ListWarnings(ValkeyDesired desired, ValkeyLive live)
    {
        foreach (var name in new[] { desired.Spec.AdditionalService, desired.Spec.ReplicaService }.Intersect(live.TakenServiceNames))
        {
            yield return $"Service {name} has another owner, so the operator creates its own only after that Service is deleted";
        }

        if (
            desired.Spec.Storage is MemberStorage.Persistent storage
            && live.Members.Any(member => member.Claim is { SizeBeforeExpansion: not null } claim && claim.KeepsRequestAbove(storage.Size))
        )
        {
            yield return "Kubernetes cannot cancel a requested expansion, so the volumes may still grow";
        }
    }
}
