using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.References;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>
/// The checks of a new pod that create nothing, so that plans can run them too. <see cref="BoundedCalls"/> limits each request.
/// </summary>
public sealed class PodPreflight(IKubernetes client, TimeProvider time, ProposedObjects? proposed = null)
{
    /// <summary>A hanging webhook must not stop repairs and certificate renewals.</summary>
    private static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(5);

    /// <summary>A change can wait for days, and each dry run calls the admission webhooks.</summary>
    private readonly BackgroundResults<PodCheck?> _results = new(time, lifetime: TimeSpan.FromSeconds(10));

    private readonly PodDryRun _dryRun = new(client, proposed ?? ProposedObjects.None);
    private readonly NewVolumeCheck _volumeCheck = new(client);
    private readonly RequiredObjects _requiredObjects = new(client, proposed ?? ProposedObjects.None);

    /// <summary>
    /// Checks the pod of a manifest that is not accepted yet, so that no part of an invalid manifest is applied. A missing object is only a
    /// warning, because another tool may create it from the same commit. Returns null if the pod passes.
    /// </summary>
    /// <param name="proposedPod">Null if the manifest needs no new pod.</param>
    /// <param name="maxWait">A slower check continues in the background, and a later call returns its result.</param>
    public Task<PodCheck?> CheckManifestAsync(ProposedPod? proposedPod, CancellationToken cancellationToken, TimeSpan? maxWait = null)
    {
        if (proposedPod is null)
        {
            return Task.FromResult<PodCheck?>(null);
        }

        var (newPod, currentSet) = proposedPod;
        var currentPod = currentSet?.Spec is null ? null : NewPod.Render(currentSet);
        var cacheInputs = KubernetesJson.Serialize(
            new object?[] { newPod.Set.Spec.VolumeClaimTemplates, NewPod.Render(newPod.Set), currentPod }
        );
        return _results.GetAsync(
            ContentDigest.Compute([cacheInputs]),
            () => RunManifestChecksAsync(newPod, currentPod),
            maxWait ?? DefaultWait,
            pendingValue: PodCheck.CreatePending("the API server or an admission webhook did not respond"),
            cancellationToken
        );
    }

    internal async Task<List<PodProblem>> ListProblemsAsync(NewPod newPod, V1Pod? currentPod)
    {
        var problems = new List<PodProblem>();
        if (await _dryRun.FindAdmissionProblemAsync(NewPod.Render(newPod.Set)) is { } dryRunProblem)
        {
            problems.Add(dryRunProblem);
        }

        problems.AddRange(await _requiredObjects.ListReferenceProblemsAsync(newPod, currentPod));
        if (currentPod?.Spec is not { } currentPodSpec)
        {
            return problems;
        }

        if (await _volumeCheck.FindStorageClassProblemAsync(newPod.Set, currentPodSpec) is { } volumeProblem)
        {
            problems.Add(volumeProblem);
        }

        return problems;
    }

    internal static string SummarizeProblems(IEnumerable<PodProblem> problems) =>
        string.Join(". In addition, ", problems.Select(problem => problem.Reason));

    private async Task<PodCheck?> RunManifestChecksAsync(NewPod newPod, V1Pod? currentPod)
    {
        var problems = await ListProblemsAsync(newPod, currentPod);
        if (problems.Count == 0)
        {
            return null;
        }

        if (problems.Find(problem => problem.Rule == ReconcileBlockers.WriteRefused) is { } rejection)
        {
            var isCausedByManifest = rejection.Verdict == PodVerdict.Fails || await IsAdmittedAsync(currentPod);
            if (isCausedByManifest)
            {
                return new(rejection.ToBlocker(), Warning: null);
            }
        }

        var isPending = problems.Exists(problem => problem.Verdict == PodVerdict.Pending);
        return new(Rejection: null, Warning: SummarizeProblems(problems), isPending);
    }

    /// <summary>A policy that admits the current pod from this account must object to the change itself.</summary>
    private async Task<bool> IsAdmittedAsync(V1Pod? currentPod)
    {
        if (currentPod is null)
        {
            return false;
        }

        var problem = await _dryRun.FindAdmissionProblemAsync(currentPod);
        return problem is null || problem.Verdict == PodVerdict.Skipped;
    }
}
