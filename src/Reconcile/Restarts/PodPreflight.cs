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
    private readonly NewVolumeCheck _volumes = new(client);
    private readonly RequiredObjects _objects = new(client, proposed ?? ProposedObjects.None);

    /// <summary>
    /// Checks the pod of a manifest that is not accepted yet, so that no part of an invalid manifest is applied. A missing object is only a
    /// warning, because another tool may create it from the same commit. Returns null if the pod passes.
    /// </summary>
    /// <param name="pod">Null if the manifest needs no new pod.</param>
    /// <param name="maxWait">A slower check continues in the background, and a later call returns its result.</param>
    public Task<PodCheck?> CheckManifestAsync(ProposedPod? pod, CancellationToken cancellationToken, TimeSpan? maxWait = null)
    {
        if (pod is null)
        {
            return Task.FromResult<PodCheck?>(null);
        }

        var (next, current) = pod;
        var currentPod = current?.Spec is null ? null : NewPod.Render(current);
        var inputs = KubernetesJson.Serialize(new object?[] { next.Set.Spec.VolumeClaimTemplates, NewPod.Render(next.Set), currentPod });
        return _results.GetAsync(
            ContentDigest.Compute([inputs]),
            () => FindRejectionAsync(next, currentPod),
            maxWait ?? DefaultWait,
            pending: PodCheck.CreatePending("the API server or an admission webhook did not respond"),
            cancellationToken
        );
    }

    internal async Task<List<PodProblem>> ListProblemsAsync(NewPod next, V1Pod? current)
    {
        PodProblem?[] problems =
        [
            await _dryRun.CheckAsync(NewPod.Render(next.Set)),
            .. await _objects.CheckAsync(next, current),
            current?.Spec is null ? null : await _volumes.CheckAsync(next.Set, current.Spec),
        ];
        return [.. problems.OfType<PodProblem>()];
    }

    internal static string Summarize(IEnumerable<PodProblem> problems) =>
        string.Join(". In addition, ", problems.Select(problem => problem.Reason));

    private async Task<PodCheck?> FindRejectionAsync(NewPod next, V1Pod? current)
    {
        var problems = await ListProblemsAsync(next, current);
        if (problems.Count == 0)
        {
            return null;
        }

        var rejection = problems.Find(problem => problem.Rule == ReconcileBlockers.WriteRefused);
        if (rejection is not null && (rejection.Verdict == PodVerdict.Fails || await IsAdmittedAsync(current)))
        {
            return new(rejection.ToBlocker(), null);
        }

        return new(null, Summarize(problems), IsPending: problems.Exists(problem => problem.Verdict == PodVerdict.Pending));
    }

    /// <summary>A policy that admits the current pod from this account must object to the change itself.</summary>
    private async Task<bool> IsAdmittedAsync(V1Pod? current) =>
        current is not null && await _dryRun.CheckAsync(current) is null or { Verdict: PodVerdict.Skipped };
}
