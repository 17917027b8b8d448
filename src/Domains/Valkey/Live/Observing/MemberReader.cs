using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Objects;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Objects.Pods;
using k8s;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>Reads a member's pod and PVC from the watch cache.</summary>
internal sealed class MemberReader(DomainServices services, KubernetesView view)
{
    /// <summary>A pod that was unready before its node failed shows that failure only by outlasting its deletion.</summary>
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromMinutes(2);

    public bool BelongsTo(IKubernetesObject<V1ObjectMeta> liveObject, ClusterKey cluster) =>
        MemberObjects.BelongsTo(liveObject, cluster.Name, services.Owner.Label);

    public MemberLive Read(ValkeyDesired desired, ValkeyRecord? record, int memberIndex)
    {
        var names = new ValkeyNames(desired.Cluster);
        var member = new MemberLive(memberIndex)
        {
            Claim = ClaimLive.ReadMemberClaim(
                view.Claims.Find(desired.Cluster.Namespace, names.GetClaim(memberIndex)),
                services.Owner,
                services.Time
            ),
        };
        var pod = view.Pods.Find(desired.Cluster.Namespace, names.GetPod(memberIndex));
        if (pod is null || !BelongsTo(pod, desired.Cluster))
        {
            return member with { Error = $"its pod does not exist. Check the events of StatefulSet {names.GetMember(memberIndex)}" };
        }

        List<V1ContainerStatus> containerStatuses = [.. pod.Status?.ContainerStatuses ?? [], .. pod.Status?.InitContainerStatuses ?? []];
        var serverStatus = containerStatuses.Find(status => status.Name == ValkeyNames.Application);
        var unreadySidecars = containerStatuses.FindAll(status =>
            status != serverStatus && status is { Ready: false, State.Terminated: not { ExitCode: 0 } }
        );
        var isRestoring = containerStatuses.Exists(status =>
            status is { Name: ValkeyNames.RestoreContainer or ValkeyNames.FetchContainer, State.Running: not null, RestartCount: 0 }
        );

        // A pod that was kept after a manual edit of its limit still has the previous limit in its environment.
        var hasAcceptedTemplate =
            record is not null && pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation) == record.ComputeTemplateHash();
        return member with
        {
            Error = isRestoring
                ? "the backup is being restored"
                : PodMessages.FindNotReadyReason(pod, serverStatus) ?? "its container has not started",
            Pod = new(
                pod.Uid(),
                pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                IsRunning: serverStatus?.State?.Running is not null,
                PodMessages.IsReady(pod)
            )
            {
                Address = pod.Status?.PodIP,
                Node = pod.Spec?.NodeName,
                MemoryLimit = ReadMemoryLimit(pod, serverStatus),
                TemplateMemoryLimit = hasAcceptedTemplate
                    ? record!.Spec.FormatMemoryLimit()
                    : FindVariable(pod, ValkeyNames.MemoryLimitVariable)?.Value,
                Password = FindVariable(pod, ValkeyNames.PasswordVariable)?.ValueFrom?.SecretKeyRef is { } key ? (key.Name, key.Key) : null,
                ServesReads = pod.GetLabel(ObjectLabels.Role) == RouteReads.Role,
                Tls = Enum.TryParse<TlsMode>(FindVariable(pod, ValkeyNames.TlsVariable)?.Value, out var mode) ? mode : TlsMode.Disabled,
                WritesNoFiles = FindVariable(pod, ValkeyNames.NoFilesVariable) is not null,
                ForgetsUsers = !StartScriptContains(pod, "stored_users"),
                ResetsDefaultUser = !StartScriptContains(pod, "default_user"),
                DiscardsFormerFiles = !StartScriptContains(pod, "former-primary"),
                LastCrash = Crash.FindLast(pod, serverStatus),
                IsTerminating = pod.DeletionTimestamp() is not null,
                IsStranded =
                    PodMessages.IsNodeUnresponsive(pod) || pod.DeletionTimestamp() < services.Time.GetUtcNow().UtcDateTime - DeletionLimit,
                HasNeverStarted =
                    serverStatus is null or { State.Waiting: not null, RestartCount: 0 } && serverStatus?.LastState?.Terminated is null,
                IsRestoring = isRestoring,
                MountsBackup = FindVariable(pod, ValkeyNames.RestoreClaimVariable) is not null,
                ExpiredKeys = ReadExpiredKeys(containerStatuses),
                HasUnreadySidecar = unreadySidecars.Count > 0,
                SidecarError = FindSidecarError(pod, unreadySidecars),
                UnreadySince = PodMessages.FindUnreadyTime(pod),
                IsRestartDue = services.Restarts.IsRestartDue(desired.Cluster, desired.Manifest.RestartBefore, pod.CreationTimestamp()),
            },
        };
    }

    private static long ReadExpiredKeys(List<V1ContainerStatus> containerStatuses)
    {
        var message = containerStatuses.Find(status => status.Name == ValkeyNames.RestoreContainer)?.State?.Terminated?.Message;
        return long.TryParse(message, CultureInfo.InvariantCulture, out var keyCount) ? keyCount : 0;
    }

    /// <summary>Prefers the status, because the spec also shows a resize that is still pending.</summary>
    private static string ReadMemoryLimit(V1Pod pod, V1ContainerStatus? status)
    {
        var specResources = pod.Spec?.Containers.FirstOrDefault(container => container.Name == ValkeyNames.Application)?.Resources;
        var limitText = $"{(status?.Resources?.Limits ?? specResources?.Limits)?.AsReadOnly().GetValueOrDefault("memory")}";
        return Quantity.TryParse(limitText, out var limit) ? $"{limit.Units}" : "0";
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

    private static bool StartScriptContains(V1Pod pod, string variable) =>
        (pod.Spec?.Containers ?? [])
            .SelectMany(container => container.Command ?? [])
            .Any(word => word.Contains(variable, StringComparison.Ordinal));

    private static V1EnvVar? FindVariable(V1Pod pod, string name) =>
        pod
            .Spec?.Containers.Concat(pod.Spec.InitContainers ?? [])
            .SelectMany(container => container.Env ?? [])
            .FirstOrDefault(variable => variable.Name == name);
}
