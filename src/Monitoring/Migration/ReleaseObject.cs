namespace GitOpsOperator.Monitoring.Migration;

/// <summary>A Kubernetes object from Helm's output or from the API server.</summary>
internal sealed record ReleaseObject(string ApiVersion, string Kind, SpecNode Metadata, SpecNode Spec)
{
    public const string MonitoringGroup = "monitoring.coreos.com";
    public const string Prometheus = "Prometheus";
    public const string PrometheusAgent = "PrometheusAgent";
    public const string Alertmanager = "Alertmanager";
    public const string ThanosRuler = "ThanosRuler";
    public const string Deployment = "Deployment";
    public const string NetworkPolicy = "NetworkPolicy";
    public const string CiliumNetworkPolicy = "CiliumNetworkPolicy";

    public string Name => Metadata["name"].Text ?? "";

    public string Namespace => Metadata["namespace"].NonEmptyText ?? "default";

    public string? SpecJson => Spec.Exists ? Spec.ToString() : null;

    /// <summary>The name of the Helm release. Argo CD overwrites the standard instance label, so the chart's own label is used.</summary>
    public string? Release => GetLabel("release");

    /// <summary>The namespace of the Helm release. Helm adds this annotation when it applies an object, so its output lacks it.</summary>
    public string? ReleaseNamespace => Metadata["annotations"]["meta.helm.sh/release-namespace"].Text;

    /// <summary>True for the kinds for which prometheus-operator runs pods.</summary>
    public bool IsServer =>
        ApiVersion.StartsWith($"{MonitoringGroup}/", StringComparison.Ordinal)
        && Kind is Prometheus or PrometheusAgent or Alertmanager or ThanosRuler;

    /// <summary>The top-level key of a server's settings, both in the chart's values and in the operator's configuration.</summary>
    public string Section => Kind == Alertmanager ? "alertmanager" : "prometheus";

    /// <summary>Returns whether the conversion needs objects of a kind. Secrets are not needed, so they are never parsed.</summary>
    public static bool IsNeeded(string kind) =>
        kind is Prometheus or PrometheusAgent or Alertmanager or ThanosRuler or Deployment or NetworkPolicy or CiliumNetworkPolicy;

    public string? GetLabel(string key) => Metadata["labels"][key].NonEmptyText;

    public override string ToString() => $"{Kind} {Namespace}/{Name}";
}
