using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Preflight.Quotas;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>The checks of one new pod that create nothing, so that plans and the restart gate both run them.</summary>
internal sealed class PodPreflight(Surroundings surroundings)
{
    private readonly DryRun _dryRun = new(surroundings);

    /// <summary>Returns the reason to refuse a manifest that is not accepted yet, so that no part of it is applied.</summary>
    public async Task<PodProblem?> FindRejectionAsync(ProposedPod proposedPod)
    {
        var rejection = (await _dryRun.CreateAsync(NewPod.Render(proposedPod.Next.Set))).Rejection;
        if (rejection is not { Verdict: PodVerdict.MayFail })
        {
            return rejection;
        }

        // A policy that admits the current pod from this account must object to the change itself.
        var admitsCurrentPod =
            proposedPod.Current is { Spec: not null } current && (await _dryRun.CreateAsync(NewPod.Render(current))).Rejection is null;
        return admitsCurrentPod ? rejection : null;
    }

    /// <summary>Lists the checks that fail. The checks without a result are in <see cref="Surroundings.Gaps"/>.</summary>
    public async Task<List<PodProblem>> ListProblemsAsync(PodReplacement replacement, V1Pod? currentPod)
    {
        var rendered = NewPod.Render(replacement.Next.Set);
        var result = await _dryRun.CreateAsync(rendered);
        List<PodProblem?> problems =
        [
            result.Rejection,
            .. await new RequiredObjects(surroundings).ListReferenceProblemsAsync(replacement.Next, currentPod),
        ];
        if (currentPod?.Spec is { } currentSpec)
        {
            foreach (var className in NewVolumeCheck.ListNewStorageClassNames(replacement.Next.Set, currentSpec))
            {
                problems.Add(await new NewVolumeCheck(surroundings).ReserveOrFindProblemAsync(className));
            }
        }

        // OpenShift assigns the IDs during admission, so the rendered pod cannot stand in for the admitted one there.
        var areIdsKnown = result.Admitted is not null || currentPod?.GetAnnotation("openshift.io/scc") is null;
        if (replacement.IsLastServing && areIdsKnown)
        {
            problems.Add(VolumeOwnership.FindProblem(result.Admitted ?? rendered, currentPod));
        }

        return [.. problems.OfType<PodProblem>()];
    }

    /// <summary>Renders the trial pod in the smallest size that admission accepts, because the gate tries every size.</summary>
    public async Task<V1Pod> RenderTrialAsync(PodReplacement replacement, V1Pod? currentPod)
    {
        V1Pod? smallestPod = null;
        foreach (var size in TrialResources.ListSizes(replacement).OrderBy(size => size != TrialResources.None))
        {
            // A pod that only the plan has created cannot own the trial.
            var pod = TrialPod.Render(replacement, currentPod?.Uid() is null ? null : currentPod);
            size.ApplyTo(pod.Spec, replacement.Next.Set.Spec.Template.Spec, currentPod?.Spec);
            var result = await _dryRun.CreateAsync(ObjectCopy.Rename(ObjectMetadata.Current.AddTo(pod), $"{pod.Name()}-dry-run"));
            if (result.Rejection is null && await ProposedLimits.ListViolationsAsync(surroundings, pod) is [])
            {
                return pod;
            }

            smallestPod ??= pod;
        }

        return smallestPod!;
    }
}
