using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs.Values;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>
/// Finds the template from which each pod was created. Kubernetes keeps that template in an immutable ControllerRevision while the pod
/// exists. The revision is read only if this process has not seen the template in the workload.
/// </summary>
internal sealed class SourceTemplates(IKubernetes client, KubernetesView view, TimeProvider time)
{
    private const int MaxEntriesPerLivePod = 2;

    /// <summary>A slow API server must not hold up a repair.</summary>
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ObjectKey, Entry> _entriesByPod = [];

    /// <summary>Returns what is known without an API call, and remembers the live template of a current pod.</summary>
    public SourceTemplate GetAndCacheKnownTemplate(PodRevision revision)
    {
        if (revision.IsCurrent)
        {
            var liveTemplate = new SourceTemplate(revision.LiveTemplate);
            CacheTemplate(revision, liveTemplate);
            return liveTemplate;
        }

        return FindCacheEntry(revision)?.Template ?? default;
    }

    public async Task<SourceTemplate> GetOrFetchTemplateAsync(PodRevision revision, CancellationToken cancellationToken)
    {
        if (FindCacheEntry(revision) is { } cacheEntry && time.GetElapsedTime(cacheEntry.StoredAt) < RetryDelay)
        {
            return cacheEntry.Template;
        }

        var template = await ReadFromControllerRevisionAsync(revision, cancellationToken);
        CacheTemplate(revision, template);
        return template;
    }

    private Entry? FindCacheEntry(PodRevision revision) =>
        _entriesByPod.TryGetValue(ObjectKey.From(revision.Pod), out var entry) && entry.Revision == revision.Name ? entry : null;

    private void CacheTemplate(PodRevision revision, SourceTemplate template)
    {
        var podKey = ObjectKey.From(revision.Pod);
        var livePods = view.Pods.Objects;
        var shouldPrune = !_entriesByPod.ContainsKey(podKey) && _entriesByPod.Count > MaxEntriesPerLivePod * livePods.Count;
        if (shouldPrune)
        {
            foreach (var deletedPod in _entriesByPod.Keys.Where(key => !livePods.ContainsKey(key)))
            {
                _entriesByPod.TryRemove(deletedPod, out _);
            }
        }

        _entriesByPod[podKey] = new(revision.Name, template, time.GetTimestamp());
    }

    private async Task<SourceTemplate> ReadFromControllerRevisionAsync(PodRevision revision, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(ReadLimit, time, cancellationToken);
        try
        {
            var controllerRevision = await client.AppsV1.ReadNamespacedControllerRevisionAsync(
                revision.Name,
                revision.Pod.Namespace(),
                cancellationToken: timeout.Token
            );

            // The data is a patch that replaces spec.template. It has the same form for a DaemonSet.
            var workload = controllerRevision.Data is JsonElement patch
                ? KubernetesJson.Deserialize<V1StatefulSet>(patch.GetRawText())
                : null;
            return PodRevision.FindTemplate(workload) is { Spec: not null } template
                ? new(template)
                : CreateReadFailure(revision, "it has no pod template");
        }
        catch (HttpOperationException exception)
        {
            var cause = exception.Response.StatusCode switch
            {
                HttpStatusCode.Forbidden => "permission denied. Grant get on controllerrevisions.apps",
                HttpStatusCode.NotFound => "it does not exist. To replace the pod, run `gitops-operator restart KIND/NAME`",
                var statusCode => $"the API server returned HTTP {(int)statusCode}",
            };
            return CreateReadFailure(revision, cause);
        }
        catch (Exception exception) when (ApiErrors.IsTransient(exception) && !cancellationToken.IsCancellationRequested)
        {
            var cause = timeout.HasExpired ? "the request timed out" : exception.Message;
            return CreateReadFailure(revision, cause);
        }
    }

    private static SourceTemplate CreateReadFailure(PodRevision revision, string cause) =>
        new(Template: null, $"cannot read the pod's template from ControllerRevision {revision.Name}: {cause}");

    private sealed record Entry(string? Revision, SourceTemplate Template, long StoredAt);
}
