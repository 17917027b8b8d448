namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>The upstream support of Prometheus releases (https://prometheus.io/docs/introduction/release-cycle/).</summary>
internal static class PrometheusSupport
{
    /// <summary>The current long-term release. Earlier minor releases receive no fixes.</summary>
    public static readonly PrometheusVersion Recommended = PrometheusVersion.Parse("3.13.5");

    /// <summary>Returns true if a manifest omits its version, and therefore runs a release that receives no fixes.</summary>
    /// <param name="version">The version that the server runs if the manifest specifies neither a version nor an image.</param>
    public static bool RunsUnsupportedDefault(SpecNode spec, PrometheusVersion version) =>
        spec["version"].NonEmptyText is null
        && spec["image"].NonEmptyText is null
        && !version.IsAtLeastRelease(Recommended.Major, Recommended.Minor);

    public static string DescribeUnsupported(PrometheusVersion version) =>
        $"Prometheus {version}, which no longer receives security fixes. Set spec.version to a supported release, such as v{Recommended}";
}
