using System.Collections.Concurrent;
using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Pods;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Reads a cluster's objects from the watch cache, and queries each member.</summary>
internal sealed class ValkeyObserver(DomainServices services, KubernetesView view)
{
    /// <summary>A kubelet expands a mounted file system within about two minutes, if the driver supports that.</summary>
    private static readonly TimeSpan ResizeLimit = TimeSpan.FromMinutes(5);

    /// <summary>A pod that was unready before its node failed shows that failure only by outlasting its deletion.</summary>
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<ClusterKey, ValkeyTimers> _timers = new();

    public async Task<ValkeyLive> ObserveAsync(ValkeyDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var live = ReadObjects(desired.Cluster);
        var queries = new ServerQueries(services, view, live.Names);

        // The address comes from the record, so a pull request cannot make the operator contact a server.
        var import = (live.Record?.Operation as Operation.Bootstrap)?.Import;
        var (source, sourceError) = import switch
        {
            null => default,
            _ when !desired.Manifest.Policy.AllowsImport($"redis://{import}", isMerged: true) => (
                null,
                new IOException("allow.importFrom does not list it")
            ),
            _ => await queries.QuerySourceAsync(import, cancellationToken),
        };
        live = live with
        {
            Source = (source, sourceError?.Message),
            Slots = [.. await Task.WhenAll(live.Slots.Select(slot => ObserveMemberAsync(slot.Index)))],
        };
        return _timers.GetOrAdd(live.Cluster, _ => new(services.Time, services.Settle, services.Grace)).Apply(live);

        async Task<MemberLive> ObserveMemberAsync(int index)
        {
            var member = ReadMember(desired, index);
            if (member.Pod is not { IsRunning: true })
            {
                return member;
            }

            var (server, error) = await queries.QueryMemberAsync(member, import, cancellationToken);
            var cause = error is not null && member.Pod.IsTerminating ? "its pod is terminating" : error?.Message;
            return member with { Server = server, Error = cause, Reply = (error as ErrorReplyException)?.Reply };
        }
    }

    public void Forget(ClusterKey cluster) => _timers.TryRemove(cluster, out _);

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
        var reason = $"these objects have another owner, so no failover happens: {string.Join(", ", foreignNames.Distinct())}";
        var hasOtherOwner = stored is not null && !BelongsTo(stored, cluster);
        var selector = hasOtherOwner ? null : view.Services.Find(cluster.Namespace, names.ClientService)?.Spec?.Selector;
        return new(cluster)
        {
            Obstacle =
                foreignNames.Count > 0 ? new(ReconcileBlockers.ForeignObjects, reason, ReconcileBlockers.ForeignObjectsRemediation) : null,
            Record =
                stored is null || hasOtherOwner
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

        List<V1ContainerStatus> containers = [.. pod.Status?.ContainerStatuses ?? [], .. pod.Status?.InitContainerStatuses ?? []];
        var container = containers.Find(status => status.Name == ValkeyNames.Application);
        var sidecars = containers.FindAll(status =>
            status != container && status is { Ready: false, State.Terminated: not { ExitCode: 0 } }
        );
        var isRestoring = containers.Exists(status =>
            status is { Name: ValkeyNames.RestoreContainer or ValkeyNames.FetchContainer, State.Running: not null, RestartCount: 0 }
        );
        return member with
        {
            Error = isRestoring
                ? "the backup is being restored"
                : PodMessages.FindNotReadyReason(pod, container) ?? "its container has not started",
            Pod = new(
                pod.Uid(),
                pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                IsRunning: container?.State?.Running is not null,
                PodMessages.IsReady(pod)
            )
            {
                Address = pod.Status?.PodIP,
                Node = pod.Spec?.NodeName,
                MemoryLimit = ReadMemoryLimit(pod, container),
                TemplateMemoryLimit = FindVariable(pod, ValkeyNames.MemoryLimitVariable)?.Value,
                PasswordSecret = FindVariable(pod, ValkeyNames.PasswordVariable)?.ValueFrom?.SecretKeyRef?.Name,
                Tls = Enum.TryParse<TlsMode>(FindVariable(pod, ValkeyNames.TlsVariable)?.Value, out var mode) ? mode : TlsMode.Disabled,
                WritesNoFiles = FindVariable(pod, ValkeyNames.NoFilesVariable) is not null,
                ForgetsUsers = !KeepsUsers(pod),
                IsTerminating = pod.DeletionTimestamp() is not null,
                IsStranded =
                    PodMessages.IsNodeUnresponsive(pod) || pod.DeletionTimestamp() < services.Time.GetUtcNow().UtcDateTime - DeletionLimit,
                HasNeverStarted =
                    container is null or { State.Waiting: not null, RestartCount: 0 } && container?.LastState?.Terminated is null,
                IsRestoring = isRestoring,
                MountsBackup = FindVariable(pod, ValkeyNames.RestoreClaimVariable) is not null,
                HasUnreadySidecar = sidecars.Count > 0,
                SidecarError = FindSidecarError(pod, sidecars),
                UnreadySince = PodMessages.IsReady(pod)
                    ? null
                    : pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")?.LastTransitionTime
                        ?? pod.CreationTimestamp(),
                IsRestartDue = services.Restarts.IsDue(desired.Cluster, desired.Manifest.RestartBefore, pod.CreationTimestamp()),
            },
        };
    }

    /// <summary>Prefers the status, because the spec also shows a resize that is still pending.</summary>
    private static string ReadMemoryLimit(V1Pod pod, V1ContainerStatus? status)
    {
        var requested = pod.Spec?.Containers.FirstOrDefault(container => container.Name == ValkeyNames.Application)?.Resources;
        var text = $"{(status?.Resources?.Limits ?? requested?.Limits)?.AsReadOnly().GetValueOrDefault("memory")}";
        return Quantity.TryParse(text, out var limit) ? $"{limit.Units}" : "0";
    }

    private static string? FindSidecarError(V1Pod pod, List<V1ContainerStatus> unreadySidecars)
    {
        foreach (var sidecar in unreadySidecars)
        {
            if (PodMessages.FindNotReadyReason(pod, sidecar) is { } reason)
            {
                return $"container {sidecar.Name}: {reason}";
            }
        }

        return null;
    }

    private static bool KeepsUsers(V1Pod pod) =>
        (pod.Spec?.Containers ?? [])
            .SelectMany(container => container.Command ?? [])
            .Any(word => word.Contains("stored_users", StringComparison.Ordinal));

    private static V1EnvVar? FindVariable(V1Pod pod, string name) =>
        pod
            .Spec?.Containers.Concat(pod.Spec.InitContainers ?? [])
            .SelectMany(container => container.Env ?? [])
            .FirstOrDefault(variable => variable.Name == name);

    private ClaimLive? ReadClaim(V1PersistentVolumeClaim? claim) =>
        claim is null
            ? null
            : new(claim.Uid(), ClaimRequest.GetSize(claim))
            {
                IsTerminating = claim.DeletionTimestamp() is not null,
                IsForeign = !Ownership.IsOwned(claim.Metadata, services.Owner),
                IsUnbound = claim.Status?.Phase != "Bound",
                SizeBeforeExpansion =
                    ClaimRequest.GetCapacity(claim) is { } capacity && capacity < ClaimRequest.GetSize(claim) ? capacity : null,
                ExpansionError = ClaimRequest.FindExpansionError(claim) ?? FindPendingResize(claim),
            };

    private string? FindPendingResize(V1PersistentVolumeClaim claim) =>
        claim
            .Status?.Conditions?.FirstOrDefault(condition => condition is { Type: "FileSystemResizePending", Status: "True" })
            ?.LastTransitionTime
        < services.Time.GetUtcNow().UtcDateTime - ResizeLimit
            ? "the file system grows only when its pod restarts, so run gitops-operator restart"
            : null;
}
