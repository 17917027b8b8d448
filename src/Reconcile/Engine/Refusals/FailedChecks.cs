using System.Text.Json;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Reconcile.Status.Text;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Engine.Refusals;

/// <summary>Remembers the template of one cluster that has failed its restart checks.</summary>
internal sealed class FailedChecks(OwnedObjects objects, OwnerId owner, ILogger logger)
{
    /// <summary>Covers a failure that cannot be stored, as during a takeover, while the workload has another owner.</summary>
    private string? _failedSpecHash;

    /// <summary>Initially true, because an earlier process may have left an annotation.</summary>
    private bool _mayBeStored = true;

    public bool Contains(PodReplacement replacement) =>
        replacement.SpecHash == _failedSpecHash
        || FailedCheck.List(objects.View, replacement.Cluster).Any(stored => stored.Check.SpecHash == replacement.SpecHash);

    public async Task AddAsync(PodReplacement replacement, PodProblem problem, CancellationToken cancellationToken)
    {
        _failedSpecHash = replacement.SpecHash;
        var workload = FailedCheck
            .ListWorkloads(objects.View, replacement.Cluster)
            .FirstOrDefault(candidate => candidate.Name() == replacement.Next.Set.Name());

        // A write to an unresponsive API server would delay repairs.
        var isApiSlow = problem is { Verdict: PodVerdict.Pending, IsFromTrial: false };
        if (isApiSlow || workload is null || !Ownership.IsOwned(workload.Metadata, owner))
        {
            return;
        }

        var check = FailedCheck.Create(replacement, problem);
        var isStored =
            FailedCheck.Parse(workload.GetAnnotation(FailedCheck.Annotation)) is { } stored
            && (stored.SpecHash, stored.TrialKey) == (check.SpecHash, check.TrialKey)
            && VolatileText.EqualIgnoringVolatileParts(stored.Reason, check.Reason);
        _mayBeStored = true;
        if (!isStored)
        {
            await AnnotateAsync(workload, JsonSerializer.Serialize(check), cancellationToken);
        }
    }

    public async Task ClearAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        var storedChecks = _mayBeStored ? FailedCheck.List(objects.View, cluster) : [];
        (_failedSpecHash, _mayBeStored) = (null, false);
        foreach (var (workload, _) in storedChecks)
        {
            await AnnotateAsync(workload, value: null, cancellationToken);
        }
    }

    private async Task AnnotateAsync(IKubernetesObject<V1ObjectMeta> workload, string? value, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(workload);
        var patch = new { metadata = new { annotations = new Dictionary<string, string?> { [FailedCheck.Annotation] = value } } };
        try
        {
            await (
                workload is V1DaemonSet
                    ? objects.PatchAsync(objects.Kinds.DaemonSets, key, owner, patch, cancellationToken)
                    : objects.PatchAsync(objects.Kinds.StatefulSets, key, owner, patch, cancellationToken)
            );
        }
        catch (Exception error) when (ExpectedErrors.Includes(error))
        {
            _mayBeStored = true;
            logger.LogWarning("Cannot store the result of a restart check on {Workload}: {Reason}. Retrying later", key, error.Message);
        }
    }
}
