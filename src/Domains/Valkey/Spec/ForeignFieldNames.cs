namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>Names the equivalent of a field that users know from an EtcdCluster, a Prometheus or an Alertmanager.</summary>
internal static class ForeignFieldNames
{
    public static string? FindHint(string type, string field) =>
        (type, field) switch
        {
            (ValkeyFields.Spec, "paused" or "pause") => "set suspend: true to pause reconciliation",
            (ValkeyFields.Spec, "replicas" or "members") => "use size to set the number of members, including the primary",
            (ValkeyFields.Spec, "podMetadata") => "use podLabels and podAnnotations",
            (ValkeyFields.Spec, "containers" or "initContainers" or "volumes" or "securityContext" or "serviceAccountName") =>
                "use podTemplate: {spec: {…}}",
            (ValkeyFields.Spec, "options" or "additionalArgs") => "use config for server settings",
            (_, "volumeClaimTemplate") => "use storage: {size: 8Gi, storageClassName: …}",
            ("ValkeyStorage", "emptyDir") => "use storage: {ephemeral: true}",
            _ => null,
        };
}
