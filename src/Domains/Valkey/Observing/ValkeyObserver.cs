using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Pods;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Reads a cluster's objects from the watch cache, and queries each member.</summary>
internal sealed class ValkeyObserver(DomainServices services, KubernetesView view)
{
    private readonly Lock _lock = new();
    private readonly ConditionTimer<(ClusterKey Cluster, int? Member)> _timer = new();

    public async Task<ValkeyLive> ObserveAsync(ValkeyDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var live = ReadObjects(desired.Cluster);
        var queries = new ServerQueries(services, view, live.Names);

        // The address comes from the record, so a pull request cannot make the operator contact a server.
        var import = (live.Record?.Operation as Operation.Bootstrap)?.Import;
        var source = import switch
        {
            null => default,
            _ when !desired.Document.Policy.AllowsImport($"redis://{import}", isMerged: true) => (
                null,
                "allow.importFrom does not list it"
            ),
            _ => await queries.QuerySourceAsync(import, cancellationToken),
        };
        live = live with { Source = source, Slots = [.. await Task.WhenAll(live.Slots.Select(slot => ObserveMemberAsync(slot.Index)))] };
        return live with
        {
            IsSettled = Measure(live.Cluster, member: null, ComputeFingerprint(live)) >= services.Settle,
            Slots = [.. live.Slots.Select(MarkIfOverdue)],
        };

        MemberLive MarkIfOverdue(MemberLive member)
        {
            var isDown = member.Server is null && live.Objects.ContainsKey(ObjectId.ForMember(member.Index));
            return member with { IsOverdue = Measure(live.Cluster, member.Index, isDown ? $"{member.Pod?.Uid}" : null) >= services.Grace };
        }

        async Task<MemberLive> ObserveMemberAsync(int index)
        {
            var member = ReadMember(desired, index);
            if (member.Pod is not { IsRunning: true } || live.Obstacle is not null)
            {
                return member;
            }

            var (server, error) = await queries.QueryMemberAsync(member, import, cancellationToken);
            return member with { Server = server, Error = error };
        }
    }

    public void Forget(ClusterKey cluster)
    {
        foreach (var member in Enumerable.Range(0, ValkeyNames.MaxMembers).Cast<int?>().Append(null))
        {
            Measure(cluster, member, condition: null);
        }
    }

    public ValkeyLive ReadObjects(ClusterKey cluster)
    {
        var names = new ValkeyNames(cluster);
        var objects = (
            from id in ObjectId.List(ValkeyNames.MaxMembers)
            let item = id.Find(view, names)
            where item is not null
            select (Id: id, Item: item)
        ).ToList();
        var stored = view.ConfigMaps.Find(cluster.Namespace, names.Record);
        var foreignNames = objects
            .Select(entry => entry.Item)
            .Append(stored)
            .Where(item => item is not null && !BelongsTo(item, cluster))
            .Select(item => item.Name())
            .ToList();
        if (foreignNames.Count > 0)
        {
            var reason = $"these objects have another owner: {string.Join(", ", foreignNames.Distinct())}";
            return new(cluster) { Obstacle = new(ReconcileBlockers.ForeignObjects, reason, ReconcileBlockers.ForeignObjectsRemediation) };
        }

        var selector = view.Services.Find(cluster.Namespace, names.ClientService)?.Spec?.Selector;
        return new(cluster)
        {
            Record = stored is null
                ? null
                : ResultCache
                    .For(stored)
                    .GetOrCompute(
                        ValkeyRecord.Key,
                        inputs: null,
                        () => ValkeyRecord.Parse(stored.Data?.AsReadOnly().GetValueOrDefault(ValkeyRecord.Key))
                    ),
            RecordVersion = stored?.ResourceVersion(),
            Objects = objects.ToImmutableDictionary(
                entry => entry.Id,
                entry => entry.Item.GetAnnotation(ObjectLabels.DesiredHashAnnotation) ?? ""
            ),
            Terminating = [.. objects.Where(entry => entry.Item.DeletionTimestamp() is not null).Select(entry => entry.Id)],
            Routed = names.FindIndex(selector?.AsReadOnly().GetValueOrDefault(ObjectLabels.Member)),
        };
    }

    private bool BelongsTo(IKubernetesObject<V1ObjectMeta> item, ClusterKey cluster) =>
        Ownership.IsOwned(item.Metadata, services.Owner) && (item.GetLabel(ObjectLabels.Cluster) ?? cluster.Name) == cluster.Name;

    private MemberLive ReadMember(ValkeyDesired desired, int index)
    {
        var names = new ValkeyNames(desired.Cluster);
        var member = new MemberLive(index) { Claim = ReadClaim(view.Claims.Find(desired.Cluster.Namespace, names.GetClaim(index))) };
        if (view.Pods.Find(desired.Cluster.Namespace, names.GetPod(index)) is not { } pod || !BelongsTo(pod, desired.Cluster))
        {
            return member with { Error = $"its pod does not exist. Check the events of StatefulSet {names.GetMember(index)}" };
        }

        var container = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == ValkeyNames.Application);
        return member with
        {
            Error = PodMessages.FindNotReadyReason(pod, container) ?? "its container has not started",
            Pod = new(
                pod.Uid(),
                pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                IsRunning: container?.State?.Running is not null,
                PodMessages.IsReady(pod)
            )
            {
                Address = pod.Status?.PodIP,
                IsTerminating = pod.DeletionTimestamp() is not null,
                IsRestartDue = services.Restarts.IsDue(desired.Cluster, desired.Document.RestartBefore, pod.CreationTimestamp()),
            },
        };
    }

    private static ClaimLive? ReadClaim(V1PersistentVolumeClaim? claim) =>
        claim is null
            ? null
            : new(claim.Uid(), ClaimRequest.GetSize(claim))
            {
                IsTerminating = claim.DeletionTimestamp() is not null,
                IsExpanding = ClaimRequest.GetCapacity(claim) < ClaimRequest.GetSize(claim),
                ExpansionError = ClaimRequest.FindExpansionError(claim),
            };

    /// <summary>Includes the operation, so that a failed switchover is not repeated immediately.</summary>
    private static string ComputeFingerprint(ValkeyLive live) =>
        live.Record?.Operation
        + string.Concat(
            live.Members.Select(member => (member.Pod?.Uid, member.Server?.RunId, member.Server?.Follows, member.Server?.HasContact))
        );

    private TimeSpan? Measure(ClusterKey cluster, int? member, string? condition)
    {
        lock (_lock)
        {
            return _timer.Measure((cluster, member), condition, services.Time);
        }
    }
}
