using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Drifts;

/// <summary>
/// Finds the template from which each pod was created. Kubernetes keeps that template in an immutable ControllerRevision while the pod
/// exists. The revision is read only if this process has not seen the template in the workload.
/// </summary>
internal sealed class SourceTemplates(IKubernetes client, KubernetesView view, TimeProvider time)
{
    /// <summary>A slow API server must not hold up a repair.</summary>
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ObjectKey, Entry> _byPod = [];

    /// <summary>Returns what is known without an API call, and remembers the live template of a current pod.</summary>
    public SourceTemplate Find(PodRevision revision) =>
        revision.IsCurrent ? Store(revision, new(revision.LiveTemplate.Spec)) : FindEntry(revision)?.Template ?? default;

    public async Task<SourceTemplate> ReadAsync(PodRevision revision, CancellationToken cancellationToken) =>
        FindEntry(revision) is { } entry && time.GetElapsedTime(entry.StoredAt) < RetryDelay
            ? entry.Template
            : Store(revision, await RequestAsync(revision, cancellationToken));

    private Entry? FindEntry(PodRevision revision) =>
        _byPod.TryGetValue(ObjectKey.From(revision.Pod), out var entry) && entry.Revision == revision.Name ? entry : null;

    private SourceTemplate Store(PodRevision revision, SourceTemplate template)
    {
        var pod = ObjectKey.From(revision.Pod);
        var livePods = view.Pods.Objects;
        if (!_byPod.ContainsKey(pod) && _byPod.Count > 2 * livePods.Count)
        {
            foreach (var deletedPod in _byPod.Keys.Where(key => !livePods.ContainsKey(key)))
            {
                _byPod.TryRemove(deletedPod, out _);
            }
        }

        _byPod[pod] = new(revision.Name, template, time.GetTimestamp());
        return template;
    }

    private async Task<SourceTemplate> RequestAsync(PodRevision revision, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadLimit, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var stored = await client.AppsV1.ReadNamespacedControllerRevisionAsync(
                revision.Name,
                revision.Pod.Namespace(),
                cancellationToken: cancellation.Token
            );

            // The data is a patch that replaces spec.template. It has the same form for a DaemonSet.
            var workload = stored.Data is JsonElement data ? KubernetesJson.Deserialize<V1StatefulSet>(data.GetRawText()) : null;
            return PodRevision.FindTemplate(workload)?.Spec is { } spec ? new(spec) : Fail("it has no pod template");
        }
        catch (HttpOperationException exception)
        {
            return Fail(
                exception.Response.StatusCode switch
                {
                    HttpStatusCode.Forbidden => "permission denied. Grant get on controllerrevisions.apps",
                    HttpStatusCode.NotFound => "it does not exist. To replace the pod, run `gitops-operator restart KIND/NAME`",
                    var code => $"the API server returned HTTP {(int)code}",
                }
            );
        }
        catch (Exception exception) when (ApiErrors.IsTransient(exception) && !cancellationToken.IsCancellationRequested)
        {
            return Fail(timeout.IsCancellationRequested ? "the request timed out" : exception.Message);
        }

        SourceTemplate Fail(string cause) => new(null, $"cannot read the pod's template from ControllerRevision {revision.Name}: {cause}");
    }

    private sealed record Entry(string? Revision, SourceTemplate Template, long StoredAt);
}
