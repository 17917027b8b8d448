using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Caching;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Drifts;

/// <summary>Compares the expected objects of any cluster with the watch cache. Domains add the checks of their running servers.</summary>
/// <param name="startedAt">Pods with manual edits from before this time are not restarted.</param>
public sealed class DriftDetector(IKubernetes client, KubernetesView view, TimeProvider time, DateTimeOffset startedAt = default)
{
    private readonly SourceTemplates _templates = new(client, view, time);

    public async Task<ImmutableArray<DriftFact>> DetectAsync(ExpectedObjects expected, CancellationToken cancellationToken)
    {
        var claims = new ClaimDrift(view, expected.Cluster);
        var results = new Dictionary<string, ComparedObject>();
        var facts = ImmutableArray.CreateBuilder<DriftFact>();
        foreach (var expectation in expected.Items)
        {
            IEnumerable<DriftFact> differences = expectation switch
            {
                { Kind: V1NetworkPolicy.KubeKind } when view.NetworkPolicies is null => [],
                { SkipReason: { } reason } => [DriftFact.CreateNotChecked(expectation.Target, "", reason)],
                ExpectedObject item => CompareOnce(item).Facts,
                ExpectedPod pod => (await ComparePodAsync(pod, CompareOnce(pod.Workload), cancellationToken)).Concat(
                    claims.FindDeleted(pod)
                ),
                ExpectedClaim claim => claims.CompareSize(claim),
                UnusedClaim claim => [claims.DescribeUnused(claim.Name)],
                MemberClaims members => claims.FindSurplus(members),
                _ => throw new NotSupportedException($"Cannot compare {expectation.Target}"),
            };
            facts.AddRange(differences.Select(expectation.Interpret).OfType<DriftFact>());
        }

        return facts.ToImmutable();

        // The watch cache changes concurrently, and a workload's pods must be compared with the same version as the workload itself.
        ComparedObject CompareOnce(ExpectedObject item)
        {
            if (!results.TryGetValue(item.Target, out var result))
            {
                var live = expected.FindLive(view, item);
                results[item.Target] = result = new(live, CompareObject(item, live));
            }

            return result;
        }
    }

    private static ImmutableArray<DriftFact> CompareObject(ExpectedObject item, IKubernetesObject<V1ObjectMeta>? live)
    {
        if (live is null || item.IsIncomplete)
        {
            return item.WhenMissing is { } action ? [ObjectDrift.DescribeMissing(item.Target, action)] : [];
        }

        if (item.Inputs is null)
        {
            return CompareContent(item, live);
        }

        var cache = ResultCache.For(live);
        if (item.HoldsFiles)
        {
            // Only a match is reused. A difference can come from files that are newer than the observation.
            return cache.GetOrCompute(item.Target, item.Inputs, () => CompareContent(item, live).IsEmpty) ? [] : CompareContent(item, live);
        }

        return cache.GetOrCompute(item.Target, item.Inputs, () => CompareContent(item, live));
    }

    private static ImmutableArray<DriftFact> CompareContent(ExpectedObject item, IKubernetesObject<V1ObjectMeta> live)
    {
        if (item.Render(live) is not { } rendered)
        {
            return [DriftFact.CreateNotChecked(item.Target, "", "the operator no longer has the content that it wrote")];
        }

        if (item.HasInitialForm && ObjectDrift.IsHashOwned(live) && !HasSameHash(ObjectLabels.SpecHashAnnotation))
        {
            return [];
        }

        return item.HoldsFiles
            ? FileDrift.Compare(rendered, live)
            : ObjectDrift.Compare(rendered, live, item.IsSameManifest ?? HasSameHash(ObjectLabels.DesiredHashAnnotation));

        bool HasSameHash(string annotation) => live.GetAnnotation(annotation) is { } hash && hash == rendered.GetAnnotation(annotation);
    }

    private async Task<ImmutableArray<DriftFact>> ComparePodAsync(
        ExpectedPod expected,
        ComparedObject workload,
        CancellationToken cancellationToken
    )
    {
        if (workload.Live is null || PodRevision.FindTemplate(workload.Live) is null)
        {
            return [DriftFact.CreateNotChecked(expected.Target, "", $"its {expected.Workload.Kind} is missing")];
        }

        if (view.Pods.Find(workload.Live.Namespace(), expected.Name) is not { Spec: not null } pod)
        {
            return [DriftFact.CreateNotChecked(expected.Target, "", "the pod is missing")];
        }

        var revision = new PodRevision(workload.Live, pod);
        if (revision.AwaitsRollout)
        {
            const string Reason = "the pod is waiting for its restart with a new template";
            return [DriftFact.CreateNotChecked(expected.Target, "", Reason) with { Workload = expected.Workload.Target }];
        }

        var facts = CompareWith(_templates.Find(revision));
        var needsTemplate = facts.Any(fact => fact is { IsNotChecked: true, Path: "spec" });
        return needsTemplate ? CompareWith(await _templates.ReadAsync(revision, cancellationToken)) : facts;

        ImmutableArray<DriftFact> CompareWith(SourceTemplate source)
        {
            var inputs = (expected.Workload.Inputs, expected.MayRestart, expected.IsBeingReplaced, workload, source, startedAt);
            return expected.Workload.Inputs is null ? Compare() : ResultCache.For(pod).GetOrCompute(expected.Target, inputs, Compare);

            ImmutableArray<DriftFact> Compare()
            {
                var rendered = expected.Workload.Render(revision.Workload)!;
                var spec = new PodDrift(PodRevision.FindTemplate(rendered)!.Spec, revision, source, workload.Facts);
                return [.. CompareLabels(expected, rendered, revision), .. spec.Compare(startedAt, expected.MayRestart)];
            }
        }
    }

    private static IEnumerable<DriftFact> CompareLabels(
        ExpectedPod expected,
        IKubernetesObject<V1ObjectMeta> rendered,
        PodRevision revision
    )
    {
        if (expected.IsBeingReplaced || revision.Pod.DeletionTimestamp() is not null)
        {
            return [DriftFact.CreateNotChecked(expected.Target, "", "the pod is being replaced")];
        }

        return ObjectDrift
            .Compare(ExpectedObjects.RenderLabels(expected.Name, rendered, revision.Workload), revision.Pod)
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" });
    }

    private sealed record ComparedObject(IKubernetesObject<V1ObjectMeta>? Live, ImmutableArray<DriftFact> Facts);
}
