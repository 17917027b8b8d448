using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Drifts;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Handles the routine changes to one cluster that are not drift: evicted pods and restored objects.</summary>
internal sealed class ExternalChanges<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    Action<ClusterEvent> notify
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    /// <summary>The UID of each pod that existed when the cluster was last idle, by name.</summary>
    private readonly Dictionary<string, string> _podUids = [];

    /// <summary>Must be called before the step of a pass runs.</summary>
    public async Task HandleAsync(Pass<TDesired, TLive, TStep> pass, CancellationToken cancellationToken)
    {
        ReportDeletedPods();
        if (pass.Decision is Decision<TStep>.Act)
        {
            // The step may delete pods, and has its own event.
            _podUids.Clear();
        }
        else if (pass.Decision is not Decision<TStep>.Progress)
        {
            var expected = domain.ListExpectedObjects(pass.Target.Desired, pass.Live);
            StorePodUids(expected);
            if (pass.Decision is Decision<TStep>.Converged)
            {
                await ReclaimRestoredAsync(expected, cancellationToken);
            }
        }
    }

    private void StorePodUids(ExpectedObjects expected)
    {
        foreach (var pod in expected.Items.OfType<ExpectedPod>().Where(pod => pod.SkipReason is null))
        {
            if (FindPodUid(pod.Name) is { } uid)
            {
                _podUids[pod.Name] = uid;
            }
        }
    }

    private void ReportDeletedPods()
    {
        foreach (var (name, _) in _podUids.Where(pod => FindPodUid(pod.Key) != pod.Value).ToList())
        {
            _podUids.Remove(name);
            notify(new(cluster, ClusterEventKind.PodDeleted, "PodDeleted", $"pod {name} was evicted or deleted outside the operator"));
        }
    }

    private string? FindPodUid(string name) =>
        domain.View.Pods.Find(cluster.Namespace, name) is { Metadata.DeletionTimestamp: null } pod ? pod.Uid() : null;

    /// <summary>Every write also reclaims its object, but only an unchanged manifest shows which fields the operator wrote.</summary>
    private async Task ReclaimRestoredAsync(ExpectedObjects expected, CancellationToken cancellationToken)
    {
        var services = domain.Services;
        var restoredObjects =
            from item in expected.Items.OfType<ExpectedObject>()
            let live = expected.FindLive(domain.View, item)
            where live is not null && RestoredObject.NeedsOwner(live)
            where services.ChangeControl.FindDenial(new(cluster, Disruptive: false, Urgent: false)) is null
            let rendered = expected.Render(domain.View, item.Target)
            where rendered is not null
            select rendered;
        foreach (var rendered in restoredObjects)
        {
            try
            {
                var objects = new OwnedObjects(services.Kubernetes, domain.View, services.Leadership, services.Time);
                await objects.ReclaimAsync(rendered, cancellationToken);
            }
            catch (Exception exception) when (exception is KubernetesCallException or ForeignObjectException)
            {
                var logger = services.Loggers.CreateLogger(domain.GetType());
                logger.LogWarning("{Cluster}: cannot take over a restored object: {Reason}. Retrying later", cluster, exception.Message);
            }
        }
    }
}
