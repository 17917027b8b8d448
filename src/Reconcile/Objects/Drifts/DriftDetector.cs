using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>Compares the expected objects of any cluster with the watch cache. Domains add the checks of their running servers.</summary>
/// <param name="startedAt">Pods with manual edits from before this time are not restarted.</param>
public sealed class DriftDetector(IKubernetes client, KubernetesView view, TimeProvider time, DateTimeOffset startedAt = default)
{
    private readonly SourceTemplates _templates = new(client, view, time);

    public async Task<ImmutableArray<DriftFact>> DetectAsync(ExpectedObjects expected, CancellationToken cancellationToken)
    {
        var claimDrift = new ClaimDrift(view, expected.Cluster);
        var comparisonsByTarget = new Dictionary<string, ComparedObject>();
        var facts = ImmutableArray.CreateBuilder<DriftFact>();
        foreach (var expectation in expected.Items)
        {
            IEnumerable<DriftFact> differences = expectation switch
            {
                { Kind: V1NetworkPolicy.KubeKind } when view.NetworkPolicies is null => [],
                { SkipReason: { } reason } => [DriftFact.CreateNotChecked(expectation.Target, "", reason)],
                ExpectedObject expectedObject => GetOrAddComparison(comparisonsByTarget, expected, expectedObject).Facts,
                ExpectedPod pod =>
                [
                    .. await ComparePodAsync(
                        pod,
                        GetOrAddComparison(comparisonsByTarget, expected, pod.Workload),
                        claimDrift,
                        cancellationToken
                    ),
                    .. claimDrift.FindDeletedClaims(pod),
                ],
                ExpectedClaim claim => claimDrift.CompareSize(claim),
                UnusedClaim claim => [claimDrift.DescribeUnusedClaim(claim.Name)],
                MemberClaims memberClaims => claimDrift.FindSurplusClaims(memberClaims),
            };
            facts.AddRange(differences.Select(expectation.Interpret).OfType<DriftFact>());
        }

        return facts.ToImmutable();
    }

    /// <summary>
    /// The watch cache changes concurrently, and a workload's pods must be compared with the same version as the workload itself.
    /// </summary>
    private ComparedObject GetOrAddComparison(
        Dictionary<string, ComparedObject> comparisonsByTarget,
        ExpectedObjects clusterObjects,
        ExpectedObject expected
    )
    {
        if (comparisonsByTarget.TryGetValue(expected.Target, out var earlierComparison))
        {
            return earlierComparison;
        }

        var live = clusterObjects.FindLiveObject(view, expected);
        var facts = CompareObject(expected, live);
        if (live is not null && expected.RenderProposed is not null && facts.Any(fact => fact.IsDrift))
        {
            // The result is not cached, because each pull request proposes another manifest.
            facts = CompareContent(expected, live, expected.RenderProposed(live));
        }

        var comparison = new ComparedObject(live, facts);
        comparisonsByTarget[expected.Target] = comparison;
        return comparison;
    }

    private static ImmutableArray<DriftFact> CompareObject(ExpectedObject expected, IKubernetesObject<V1ObjectMeta>? live)
    {
        if (live is null || expected.IsIncomplete)
        {
            return expected.ActionWhenMissing is { } action ? [ObjectDrift.CreateMissingObjectFact(expected.Target, action)] : [];
        }

        if (expected.CacheInputs is null)
        {
            return CompareContent(expected, live);
        }

        var cache = ResultCache.For(live);
        if (expected.HoldsFiles)
        {
            // Only a match is reused. A difference can come from files that are newer than the observation.
            var filesMatch = cache.GetOrCompute(expected.Target, expected.CacheInputs, () => CompareContent(expected, live).IsEmpty);
            return filesMatch ? [] : CompareContent(expected, live);
        }

        return cache.GetOrCompute(expected.Target, expected.CacheInputs, () => CompareContent(expected, live));
    }

    private static ImmutableArray<DriftFact> CompareContent(
        ExpectedObject expected,
        IKubernetesObject<V1ObjectMeta> live,
        IKubernetesObject<V1ObjectMeta>? proposed = null
    )
    {
        if (expected.Render(live) is not { } rendered)
        {
            return [DriftFact.CreateNotChecked(expected.Target, "", "the operator no longer has the content that it wrote")];
        }

        var isInInitialForm =
            expected.HasInitialForm
            && ObjectDrift.IsHashOwned(live)
            && !HaveSameAnnotation(rendered, live, ObjectLabels.SpecHashAnnotation);
        if (isInInitialForm)
        {
            return [];
        }

        if (expected.HoldsFiles)
        {
            return FileDrift.Compare(rendered, live);
        }

        var isSameManifest = expected.IsSameManifest ?? HaveSameAnnotation(rendered, live, ObjectLabels.DesiredHashAnnotation);
        var facts = ObjectDrift.Compare(rendered, live, isSameManifest, proposed);
        if (expected.Fields is { } fields && PodRevision.FindTemplate(live)?.Spec is { } livePod)
        {
            var renderedPod = PodRevision.FindTemplate(rendered)!.Spec;
            return [.. facts.Select(fact => fact.IsDrift ? fields.AddLinesToKeep(fact, renderedPod, livePod) : fact)];
        }

        return facts;
    }

    private static bool HaveSameAnnotation(IKubernetesObject<V1ObjectMeta> rendered, IKubernetesObject<V1ObjectMeta> live, string key) =>
        live.GetAnnotation(key) is { } liveValue && liveValue == rendered.GetAnnotation(key);

    private async Task<ImmutableArray<DriftFact>> ComparePodAsync(
        ExpectedPod expected,
        ComparedObject workload,
        ClaimDrift claimDrift,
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
        if (await new PodMatcher(_templates, claimDrift).FindAsync(expected, revision, cancellationToken) is { } match)
        {
            const string Action = "kept without a restart";
            return
            [
                new(expected.Target, "spec", DriftClass.Intent, "a new template", "the same settings", Actor: null, Reverts: false, Action)
                {
                    MatchingPod = match,
                },
            ];
        }

        if (revision.AwaitsRollout)
        {
            return [DescribePendingRestart(expected)];
        }

        var facts = await ComparePodWithKnownOrStoredTemplateAsync(expected, workload, revision, cancellationToken);
        return AttributeToPendingChange(facts, expected, revision);
    }

    /// <summary>A pod from before an adopted edit differs from both Git and the live template, but has not been edited.</summary>
    private static ImmutableArray<DriftFact> AttributeToPendingChange(
        ImmutableArray<DriftFact> facts,
        ExpectedPod expected,
        PodRevision revision
    )
    {
        var otherFacts = facts.RemoveAll(fact => fact is { IsDrift: true, Workload: not null, Actor: null, AwaitsRevert: false });
        if (expected.Workload.RenderProposed is null || otherFacts.Length == facts.Length)
        {
            return facts;
        }

        var renderedRevision = revision with { Workload = expected.Workload.Render(revision.Workload)! };
        return renderedRevision.AwaitsRollout ? otherFacts.Add(DescribePendingRestart(expected)) : facts;
    }

    private static DriftFact DescribePendingRestart(ExpectedPod expected)
    {
        const string Reason = "the pod is waiting for its restart with a new template";
        return DriftFact.CreateNotChecked(expected.Target, "", Reason) with { Workload = expected.Workload.Target };
    }

    private async ValueTask<ImmutableArray<DriftFact>> ComparePodWithKnownOrStoredTemplateAsync(
        ExpectedPod expected,
        ComparedObject workload,
        PodRevision revision,
        CancellationToken cancellationToken
    )
    {
        var facts = ComparePodWithTemplate(expected, workload, revision, _templates.GetAndCacheKnownTemplate(revision));
        var needsStoredTemplate = facts.Any(fact => fact is { IsNotChecked: true, Path: "spec" });
        if (!needsStoredTemplate)
        {
            return facts;
        }

        var storedTemplate = await _templates.GetOrFetchTemplateAsync(revision, cancellationToken);
        return ComparePodWithTemplate(expected, workload, revision, storedTemplate);
    }

    private ImmutableArray<DriftFact> ComparePodWithTemplate(
        ExpectedPod expected,
        ComparedObject workload,
        PodRevision revision,
        SourceTemplate sourceTemplate
    )
    {
        ImmutableArray<DriftFact> CompareLabelsAndSpec()
        {
            var renderedWorkload = expected.Workload.Render(revision.Workload)!;
            var specDrift = new PodDrift(PodRevision.FindTemplate(renderedWorkload)!.Spec, revision, sourceTemplate, workload.Facts);
            var edits = specDrift
                .FindDrift(startedAt, expected.MayRestart)
                .Where(fact => !fact.Path.EndsWith($".env[{expected.RuntimeVariable}].value", StringComparison.Ordinal));
            return [.. CompareLabels(expected, renderedWorkload, revision), .. edits];
        }

        if (expected.Workload.CacheInputs is null)
        {
            return CompareLabelsAndSpec();
        }

        var cacheInputs = (
            expected.Workload.CacheInputs,
            expected.MayRestart,
            expected.IsBeingReplaced,
            workload,
            sourceTemplate,
            startedAt
        );
        return ResultCache.For(revision.Pod).GetOrCompute(expected.Target, cacheInputs, CompareLabelsAndSpec);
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
            .Compare(ExpectedObjects.RenderPodWithAgreedLabels(expected.Name, rendered, revision.Workload), revision.Pod)
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" });
    }

    private sealed record ComparedObject(IKubernetesObject<V1ObjectMeta>? Live, ImmutableArray<DriftFact> Facts);
}
