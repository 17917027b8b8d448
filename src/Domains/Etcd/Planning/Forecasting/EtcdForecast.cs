using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Computes a plan by applying the planner's decisions to a simulated cluster until no step remains. Planning and reconciliation use the
/// same planner, so they cannot disagree.
/// </summary>
public static class EtcdForecast
{
    public static PlanForecast Unfold(EtcdDesired desired, EtcdLive live) => Unfold(desired, live, EtcdHashes.Rendered);

    internal static PlanForecast Unfold(EtcdDesired desired, EtcdLive start, EtcdHashes rendered)
    {
        if (start.Record is { } record)
        {
            // Recording the suspended flag does not change the cluster, so it must not appear as a step of the plan.
            start = start with
            {
                Record = record with { Suspended = desired.Spec.Suspend },
            };
        }

        // Cache the hashes. Every decision needs the hashes of all members, and most steps leave the hashes unchanged.
        var hashes = rendered.Remembering();
        var model = new EtcdModel(desired, hashes);
        var forecast = Forecast.Unfold<EtcdLive, EtcdStep>(
            start.Cluster,
            start,
            live => EtcdPlanner.Decide(desired, live, hashes).Decision,
            (live, step) => After(desired, model, live, step),
            live => Later(desired, model, live) is var later && !ReferenceEquals(later, live) ? later : PastGrace(desired, hashes, live),
            QuorumFigures.Compare,
            isSuspended: desired.Spec.Suspend
        );
        forecast = UnappliedManifest.CorrectVerdict(desired, forecast);
        if (start.Import is { IsAskedAfterMerge: true } && forecast.Actions.IsEmpty && forecast.Stop?.Kind == ReconcileBlockers.Waiting)
        {
            return ProposedImport.Plan(desired, desired.Spec.ImportFrom!);
        }

        var steps = ClientEffects.Judge(forecast.Steps, forecast.Actions, start.Record?.Accepted?.Spec, desired.Spec);
        return new(
            start.Cluster,
            $"{desired.Source.Path}:{desired.Source.Line}",
            desired.Source.Commit,
            desired.Tombstone is not null && start.Record is { Deleted: null }
                ? ["the cluster will be deleted (tombstone annotation)"]
                : Changes(start.Record?.Accepted?.Spec, desired.Spec),
            steps,
            Summary(forecast.Actions),
            Assumptions(desired, start, forecast.Actions),
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "member",

            // The plan counts minor steps, such as a certificate replacement, but does not list them. Warn if one causes an outage.
            Warnings = [.. steps.Where(step => step is { Minor: true, Risk: RiskClass.Outage }).Select(step => step.ClientImpact)],
            Outline = EtcdOutline.Summarize(steps, forecast.Actions),
        };
    }

    /// <summary>Returns the simulated cluster state immediately after the given step.</summary>
    internal static EtcdLive After(EtcdDesired desired, EtcdModel model, EtcdLive live, EtcdStep step) =>
        HistoryChoice.Apply(desired, model.ApplyTo(live, step));

    /// <summary>
    /// Returns the cluster state after Kubernetes and etcd have made progress without the operator. Returns the input instance if no change
    /// is pending.
    /// </summary>
    internal static EtcdLive Later(EtcdDesired desired, EtcdModel model, EtcdLive live) =>
        model.Advance(live) is var later && ReferenceEquals(later, live) ? live : HistoryChoice.Apply(desired, later);

    /// <summary>
    /// Simulates the expiry of the grace period for unresponsive members, so that the plan includes the repair of a member that cannot
    /// recover. This is needed because a single observation does not show how long a member has been unresponsive. Returns the given state
    /// unchanged if the expiry would not trigger a step.
    /// </summary>
    private static EtcdLive PastGrace(EtcdDesired desired, EtcdHashes hashes, EtcdLive live)
    {
        var later = EtcdModel.PastGrace(live);
        return EtcdPlanner.Decide(desired, later, hashes).Decision is Decision<EtcdStep>.Act ? later : live;
    }

    private static ImmutableArray<string> Changes(EtcdSpec? was, EtcdSpec desired) =>
        was is null
            ?
            [
                desired.ImportFrom is { } import
                    ? $"new cluster of size {desired.Size}, etcd {desired.Version}, imported from the etcd cluster at {import.Endpoint}"
                    : $"new cluster of size {desired.Size}, etcd {desired.Version}",
            ]
            :
            [
                .. Change("size", was.Size, desired.Size),
                .. Change("version", was.Version, desired.Version),
                .. was.ImageRepository == desired.ImageRepository && was.ImageDetails != desired.ImageDetails
                    ? Change("image", was.Image, desired.Image)
                    : Change("image.repository", was.ImageRepository, desired.ImageRepository),
                .. was.Storage.Equals(desired.Storage) ? Array.Empty<string>() : ["storage changes"],
                .. was.Resources.Equals(desired.Resources) ? Array.Empty<string>() : ["resources change"],
                .. was.Options.Equals(desired.Options) ? Array.Empty<string>() : ["options change"],
                .. PodChanges.Describe(was.Pods, desired.Pods),
                .. was.Tls == desired.Tls ? Array.Empty<string>() : ["TLS settings change"],
                .. was.Clients == desired.Clients ? Array.Empty<string>() : ["network policy changes"],
                .. was.ClientService == desired.ClientService ? Array.Empty<string>() : ["client Service changes"],
                .. was.Auth == desired.Auth ? Array.Empty<string>() : ["users and roles change"],
                .. was.Size == desired.Size || !Restarts(was, desired)
                    ? Array.Empty<string>()
                    : ["the operator repairs any failed members and performs the rolling restart before resizing the cluster"],
            ];

    private static bool Restarts(EtcdSpec was, EtcdSpec desired) =>
        was.Version != desired.Version
        || was.ImageRepository != desired.ImageRepository
        || was.ImageDetails != desired.ImageDetails
        || !was.Resources.Equals(desired.Resources)
        || !was.Options.Equals(desired.Options)
        || !was.Pods.Equals(desired.Pods)
        || was.Tls != desired.Tls;

    private static string[] Change<T>(string field, T was, T desired) =>
        EqualityComparer<T>.Default.Equals(was, desired) ? [] : [$"{field} {was} -> {desired}"];

    private static PlanSummary Summary(ImmutableArray<EtcdStep> actions)
    {
        var removals = actions
            .OfType<EtcdStep.WriteRecord>()
            .Select(w => w.Record.Intent)
            .OfType<EtcdIntent.Remove>()
            .DistinctBy(r => r.Index)
            .ToArray();
        var deleting = actions.Any(a => a is EtcdStep.DeleteShared);
        var removed = actions.Count(a =>
            a is EtcdStep.RemoveMember or EtcdStep.RemoveForeignMember || (deleting && a is EtcdStep.DeleteMember)
        );
        var broken = Math.Min(removals.Count(r => r.Reason is RemovalReason.Wiped or RemovalReason.Lost or RemovalReason.Corrupt), removed);
        var added = actions.Count(a => a is EtcdStep.AddLearner or EtcdStep.StartSeed);
        var replaced = Math.Min(broken, added);
        return new(
            added - replaced,
            removed - replaced,
            replaced,
            actions.OfType<EtcdStep.UpdateMember>().DistinctBy(u => u.Index).Count()
        );
    }

    private static ImmutableArray<string> Assumptions(EtcdDesired desired, EtcdLive start, ImmutableArray<EtcdStep> actions)
    {
        var silent = start
            .Members.Where(m =>
                m is { Entry: not null, Pod.DataLost: false } && MemberHealth.IsUnresponsive(m) && !MemberHealth.IsUnresponsiveForLong(m)
            )
            .ToArray();
        return
        [
            "no member fails during the change (the operator rechecks the cluster before each step that changes etcd)",
            .. actions.Any(a => a is EtcdStep.AddLearner or EtcdStep.StartSeed)
                ? new[] { "the nodes have enough capacity for each new pod and its volume" }
                : [],
            .. actions.Any(a => a is EtcdStep.UpdateMember)
                ? new[] { "each restarted member recovers within the grace period, and the leader changes only as shown in the plan" }
                : [],
            .. actions.Any(a => a is EtcdStep.AddLearner) ? new[] { "a new member catches up with the leader before it is promoted" } : [],
            .. actions.Any(a => a is EtcdStep.RemoveForeignMember)
                ? new[]
                {
                    "the original and new members can reach each other at the addresses in the etcd member list, and the tool that "
                        + "managed the original cluster has been stopped",
                    "clients can reach the new members before the original members are removed",
                }
                : [],
            .. IsAuthorityReplaced(desired, start, actions) && desired.Spec.Tls!.TimeToChangeOver is { Ticks: > 0 } overlap
                ? new[]
                {
                    $"clients switch to the new CA within {AgeText.Format(overlap)}. After that, the operator restarts the members again "
                        + "so that they stop trusting the previous CA",
                }
                : [],
            .. Version(start, actions),
            .. silent.Length > 0
                ? new[]
                {
                    $"{string.Join(", ", silent.Select(m => new EtcdNames(start.Cluster).Member(m.Index)))} will respond again within the "
                        + "grace period",
                }
                : [],
        ];
    }

    private static bool IsAuthorityReplaced(EtcdDesired desired, EtcdLive start, ImmutableArray<EtcdStep> actions) =>
        actions.Any(action => action is EtcdStep.RotateAuthority or EtcdStep.CreateAuthority { Anew: true })
        || (
            desired.Spec.Tls is { } tls
            && start.Record?.Accepted?.Spec.Tls is { } was
            && was.Outside != tls.Outside
            && start.Certificates?.Authority is not null
        );

    private static IEnumerable<string> Version(EtcdLive start, ImmutableArray<EtcdStep> actions)
    {
        if (
            actions.OfType<EtcdStep.UpdateMember>().FirstOrDefault(update => update.From is { } from && from != update.To)
            is not { From: { } from, To: var to }
        )
        {
            yield break;
        }

        if (start.Record?.Snapshot is { For: { } reason, File: var file } && reason.EndsWith($"-before-{to}", StringComparison.Ordinal))
        {
            yield return $"you can roll back by restoring snapshot {file}, which was taken before the first restart";
        }
        else if (start.Snapshot is null && !actions.OfType<EtcdStep.TakeSnapshot>().Any())
        {
            yield return "the operator does not take a snapshot before this change. If you need a backup, run etcdctl snapshot save";
        }

        if (EtcdVersionRules.RaisesClusterVersion(from, to) && EtcdReleases.Find(to) is { Caveat: { } caveat })
        {
            yield return caveat;
        }

        if (actions.OfType<EtcdStep.EnableDowngrade>().FirstOrDefault() is { From: var left })
        {
            yield return $"clients do not depend on features added in etcd {left.MinorRelease}, because the downgrade disables them";
        }
    }
}
