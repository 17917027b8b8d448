using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Reconcile.Rendering;

/// <summary>
/// Validates the manifest fields that the operator passes to Kubernetes unchanged. Each field must deserialize into its Kubernetes type,
/// which may have a smaller numeric range than YAML allows.
/// </summary>
internal static class KubernetesFieldValidator
{
    private static readonly (string Path, Func<SpecNode, object?> Read)[] Parts =
    [
        ("affinity", Own<V1Affinity>),
        ("containers", Own<List<V1Container>>),
        ("dnsConfig", Own<V1PodDNSConfig>),
        ("hostAliases", Own<List<V1HostAlias>>),
        ("imagePullSecrets", Own<List<V1LocalObjectReference>>),
        ("initContainers", Own<List<V1Container>>),
        ("persistentVolumeClaimRetentionPolicy", Own<V1StatefulSetPersistentVolumeClaimRetentionPolicy>),
        ("securityContext", Own<V1PodSecurityContext>),
        ("storage.emptyDir", Own<V1EmptyDirVolumeSource>),
        ("storage.ephemeral", Own<V1EphemeralVolumeSource>),
        ("storage.volumeClaimTemplate.spec.dataSource", Own<V1TypedLocalObjectReference>),
        ("storage.volumeClaimTemplate.spec.dataSourceRef", Own<V1TypedObjectReference>),
        ("storage.volumeClaimTemplate.spec.selector", Own<V1LabelSelector>),
        ("thanos.resources", Own<V1ResourceRequirements>),
        ("thanos.volumeMounts", Own<List<V1VolumeMount>>),
        ("tolerations", Own<List<V1Toleration>>),
        ("topologySpreadConstraints", Own<List<V1TopologySpreadConstraint>>),
        ("volumeMounts", Own<List<V1VolumeMount>>),
        ("volumes", Own<List<V1Volume>>),
    ];

    public static void Check(Fields spec, SpecNode read)
    {
        foreach (var (path, convert) in Parts)
        {
            var fields = path.Split('.');
            if (KubernetesFieldError.Find(() => convert(fields.Aggregate(read, (node, field) => node[field]))) is { } fault)
            {
                spec.Findings.Error(spec.LocationOf(fields[0]), $"spec.{path}{fault.Path}", fault.Message, DocumentRules.FieldValue);
            }
        }

        if (read["minReadySeconds"].WholeNumber > int.MaxValue)
        {
            spec.Error("minReadySeconds", "exceeds the maximum that Kubernetes accepts. Use a smaller value", DocumentRules.FieldValue);
        }
    }
}
