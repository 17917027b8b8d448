using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>Finds the pods that already run the pending manifest, because Git has adopted a manual edit.</summary>
internal sealed class PodMatcher(SourceTemplates templates, ClaimDrift claims)
{
    /// <summary>Returns null unless the pod provably matches and still has the hashes of another manifest.</summary>
    public async Task<MatchingPod?> FindAsync(ExpectedPod expected, PodRevision revision, CancellationToken cancellationToken)
    {
        var pod = revision.Pod;
        if (expected.Workload.RenderProposed is null || revision.Name is null || NeedsNewPod(expected, pod))
        {
            return null;
        }

        var workload = expected.Workload.RenderProposed(revision.Workload);
        var proposed = PodRevision.FindTemplate(workload)!;
        if (FindRuntimeVariable(expected, proposed.Spec) is { } variable)
        {
            variable.Value = FindRuntimeVariable(expected, pod.Spec)?.Value;
        }

        var match = ReadHashes(pod, proposed.Metadata);
        var current = ReadHashes(pod, pod.Metadata);
        var isUpToDate = (match.SpecHash ?? match.DesiredHash) == (current.SpecHash ?? current.DesiredHash);
        var changesService = pod.Spec.Subdomain is { } service && service != (workload as V1StatefulSet)?.Spec.ServiceName;
        if (isUpToDate || changesService || !TemplateMatch.HasDeclaredValues(pod, proposed))
        {
            return null;
        }

        var source = templates.GetAndCacheKnownTemplate(revision).Template
            ?? (await templates.GetOrFetchTemplateAsync(revision, cancellationToken)).Template;
        return source is not null && TemplateMatch.AreSame(proposed, source) ? match : null;
    }

    private static V1EnvVar? FindRuntimeVariable(ExpectedPod expected, V1PodSpec pod) =>
        pod.Containers.SelectMany(container => container.Env ?? []).FirstOrDefault(variable => variable.Name == expected.RuntimeVariable);

    private bool NeedsNewPod(ExpectedPod expected, V1Pod pod)
    {
        var awaitsExpansion = expected.GrowingClaim is { } claim && !claims.WasExpandedManually(claim);
        return !expected.MayKeep || expected.IsBeingReplaced || pod.DeletionTimestamp() is not null || awaitsExpansion;
    }

    private static MatchingPod ReadHashes(V1Pod pod, V1ObjectMeta metadata)
    {
        var annotations = metadata.Annotations?.AsReadOnly();
        return new(
            pod.Name(),
            pod.Uid(),
            annotations?.GetValueOrDefault(ObjectLabels.SpecHashAnnotation),
            annotations?.GetValueOrDefault(ObjectLabels.DesiredHashAnnotation)
        );
    }
}
