using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Approvals;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Drifts;

/// <summary>
/// Compares an Alertmanager's rendering with the objects that the watches have, and with what every process says that it runs. It makes no
/// call. Of a Secret's content digests are compared, and only they are shown.
/// </summary>
internal sealed class AlertmanagerDriftDetection(KubernetesView view)
{
    private const string RecreatedByController = "the StatefulSet's controller recreates it";

    public ImmutableArray<DriftFact> Look(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        // Before anything was at work, and where it is not certainly ours, there is nothing that could have drifted.
        if (live.Confirmed is null || live.Rendered.Files is null || !live.Foreign.IsEmpty || live.OtherOperator is not null)
        {
            return [];
        }

        var s = new AlertmanagerComparison(desired, live, AlertmanagerHashes.Rendered);
        var set = AlertmanagerRendering.StatefulSet(
            desired,
            s.IsSecondReplicaDue ? live.Set!.Replicas : s.ReplicasOf(live.Shard(0) ?? new(0))
        );
        return
        [
            .. Changes(s),
            .. live.ServiceIsOthers
                ? []
                : ObjectDrift.Look(AlertmanagerRendering.GoverningService(desired), view.Services, "applied again"),
            .. live.Shard(0) is { DisruptionBudgetHash: not null } shard && s.WantsDisruptionBudget(shard)
                ? ObjectDrift.Look(AlertmanagerRendering.DisruptionBudget(desired), view.DisruptionBudgets, "applied again")
                : [],
            .. ObjectDrift.Look(set, view.StatefulSets, "recreated; its volumes are kept", _ => s.IsReached),
            .. live.Set is { } there
                ? Enumerable.Range(0, Math.Min(desired.Replicas, there.Replicas)).SelectMany(index => Pod(s, set, index))
                : [],
            .. Secret(s),
            .. Processes(s),
        ];
    }

    /// <summary>What git has said since it was last seen at work.</summary>
    private static IEnumerable<DriftFact> Changes(AlertmanagerComparison s)
    {
        var was = s.Live.Confirmed!.Digest;
        var now = s.DesiredFiles!.Digest;
        var what = was != now ? "configuration" : "spec";
        if (was != now || !s.IsReached)
        {
            yield return new(
                $"Alertmanager/{s.Desired.Cluster.Name}",
                what,
                DriftClass.Intent,
                was != now ? now : s.DesiredHash,
                was != now ? was : s.Live.Reached,
                null,
                false,
                "carried out as the plan says"
            );
        }
    }

    private IEnumerable<DriftFact> Pod(AlertmanagerComparison s, V1StatefulSet set, int ordinal)
    {
        var name = s.Names.Pod(ordinal);
        return s.Live.Replicas.FirstOrDefault(member => member.Ordinal == ordinal) switch
        {
            null => [ObjectDrift.Missing($"Pod/{name}", RecreatedByController)],
            { Terminating: true } =>
            [
                new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, RecreatedByController),
            ],
            var member
                when member.TemplateHash == s.Live.Set!.TemplateHash && view.Pods.Find(s.Desired.Cluster.Namespace, name) is { } pod =>
                ObjectDrift
                    .Compare(ObjectDrift.PodOf(set, name), pod)
                    .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" }),
            _ => [],
        };
    }

    /// <summary>The configuration as it lies in Kubernetes, against what it was written with.</summary>
    private IEnumerable<DriftFact> Secret(AlertmanagerComparison s)
    {
        var target = $"Secret/{s.Names.Configuration}";
        if (view.Secrets?.Find(s.Desired.Cluster.Namespace, s.Names.Configuration) is not { } live)
        {
            return [ObjectDrift.Missing(target, "written again")];
        }

        if (s.PublishedFiles is not { } published)
        {
            return [];
        }

        var written = AlertmanagerRendering.Configuration(s.Desired, published);
        var was = DigestOf(written);
        var now = DigestOf(live);
        if (was == now)
        {
            return [];
        }

        return
        [
            new(
                target,
                "data",
                DriftClass.Drift,
                was,
                now,
                new FieldOwners(live.Metadata).Other(FieldPath.Root.Below("data")),
                Reverts: true,
                "reverted"
            ),
        ];
    }

    /// <summary>What each process says of itself; while something is on its way that is the plan's to tell.</summary>
    private static IEnumerable<DriftFact> Processes(AlertmanagerComparison s)
    {
        if (s.Published != s.Live.Confirmed!.Digest)
        {
            return [];
        }

        return s
            .Live.Replicas.Where(member => member.Server is { IsAssumed: false } && !s.RunsPublished(s.Live.Shard(0)!, member))
            .Select(member => new DriftFact(
                "alertmanager/members",
                $"{s.Names.Pod(member.Ordinal)}.configuration",
                DriftClass.Domain,
                s.Published,
                "another one",
                null,
                false,
                "it is told to load what is published"
            ));
    }

    private static string DigestOf(V1Secret secret) =>
        ContentDigest.Compute(
            (secret.Data ?? new Dictionary<string, byte[]>())
                .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                .SelectMany(entry => new[] { entry.Key, Encoding.UTF8.GetString(entry.Value) })
        );
}
