using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Modules;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Rendering;

internal static class ValkeyPod
{
    /// <summary>The ID of the user valkey in the official image.</summary>
    private const int UserId = 999;

    public static V1PodSpec Render(ValkeyDesired desired, ValkeyRecord record, int index, Dictionary<string, string> selector)
    {
        var spec = record.Spec;
        var names = new ValkeyNames(desired.Cluster);
        long? userId = desired.AssignsUserIds ? UserId : null;
        var pod = new V1PodSpec
        {
            AutomountServiceAccountToken = false,
            EnableServiceLinks = false,
            SecurityContext = new()
            {
                RunAsNonRoot = true,
                RunAsUser = userId,
                RunAsGroup = userId,
                FsGroup = userId,
                SeccompProfile = new() { Type = "RuntimeDefault" },
            },
            Affinity = PodPlacement.RenderAntiAffinity(selector),
            Containers = [RenderServer(names, spec, index)],
            Volumes =
            [
                new()
                {
                    Name = "config",
                    ConfigMap = new() { Name = names.Settings },
                },
            ],
        };
        if (spec.Storage is MemberStorage.Ephemeral)
        {
            pod.Volumes.Add(new() { Name = "data", EmptyDir = new() });
        }

        if (record.Operation is Operation.Bootstrap && spec.Restore is { } restore)
        {
            var container = RenderContainer(ValkeyNames.RestoreContainer, "restore.sh", spec, mountedVolume: "backup");
            container.Env =
            [
                new() { Name = ValkeyNames.RestoreClaimVariable, Value = restore.Claim },
                new() { Name = "RESTORE_FILE", Value = $"/backup/{restore.File}" },
            ];
            pod.InitContainers = [container];
            pod.Volumes.Add(
                new()
                {
                    Name = "backup",
                    PersistentVolumeClaim = new() { ClaimName = restore.Claim, ReadOnlyProperty = true },
                }
            );
        }

        pod = spec.Pods.ApplyTo(pod);
        PodPlacement.SpreadAcrossZones(selector, pod);
        LimitLookups(pod.DnsConfig ??= new());
        return pod;
    }

    /// <summary>A replica runs no command while it resolves its primary, and a missing name reaches the upstream resolver.</summary>
    private static void LimitLookups(V1PodDNSConfig config)
    {
        V1PodDNSConfigOption[] limits = [new() { Name = "timeout", Value = "1" }, new() { Name = "attempts", Value = "1" }];
        config.Options = [.. (config.Options ?? []).UnionBy(limits, option => option.Name)];
    }

    /// <summary>
    /// The container has no liveness probe, because a restart helps neither a busy primary nor a replica without a primary.
    /// </summary>
    private static V1Container RenderServer(ValkeyNames names, ValkeySpec spec, int index)
    {
        var container = RenderContainer(ValkeyNames.Application, "start.sh", spec, mountedVolume: "config");
        container.Ports =
        [
            new()
            {
                Name = "valkey",
                ContainerPort = ValkeyNames.Port,
                Protocol = "TCP",
            },
        ];
        container.Env =
        [
            new() { Name = "MEMBER_HOST", Value = names.GetHost(index) },
            new() { Name = ValkeyNames.MemoryLimitVariable, Value = spec.FormatMemoryLimit() },
            RenderSecretVariable(ValkeyNames.PasswordVariable, spec.PasswordSecret ?? names.Secret, ValkeyNames.PasswordKey),
            RenderSecretVariable("MEMBER_INTERNAL_PASSWORD", names.Secret, ValkeyNames.InternalPasswordKey),
        ];
        if (spec.StartSettings is { } settings)
        {
            container.Env.Add(new() { Name = "MEMBER_SETTINGS", Value = settings.Text });
        }

        container.ReadinessProbe = new()
        {
            Exec = new() { Command = RenderCommand("ready.sh") },
            PeriodSeconds = 2,
            TimeoutSeconds = 3,
            FailureThreshold = 2,
        };
        return container;
    }

    private static V1Container RenderContainer(string name, string script, ValkeySpec spec, string mountedVolume) =>
        new()
        {
            Name = name,
            Image = $"{spec.Repository}:{spec.Tag}",
            Command = RenderCommand(script),
            Resources = MemberResources.Render(spec.Resources),
            SecurityContext = new()
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new() { Drop = ["ALL"] },
            },
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts =
            [
                new() { Name = "data", MountPath = "/data" },
                new()
                {
                    Name = mountedVolume,
                    MountPath = $"/{mountedVolume}",
                    ReadOnlyProperty = true,
                },
            ],
        };

    private static List<string> RenderCommand(string script) => ["/bin/sh", "-c", DocumentTemplate.ReadResource(typeof(ValkeyPod), script)];

    private static V1EnvVar RenderSecretVariable(string name, string secret, string key) =>
        new()
        {
            Name = name,
            ValueFrom = new()
            {
                SecretKeyRef = new() { Name = secret, Key = key },
            },
        };
}
