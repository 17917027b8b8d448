using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>What Prometheus makes of its two-hour blocks.</summary>
internal enum Compaction
{
    /// <summary>It joins them to longer ones, as ever.</summary>
    Always,

    /// <summary>It joins those that the sidecar has uploaded.</summary>
    AfterUpload,

    /// <summary>They stay as they are, for the sidecar to upload.</summary>
    Never,
}

/// <summary>
/// How Prometheus and Thanos' sidecar share blocks: what is uploaded must not have been compacted before
/// (https://thanos.io/tip/components/sidecar.md/). As prometheus-operator 0.93 decides it.
/// </summary>
internal static class ThanosBlocks
{
    /// <summary>The file in the data folder that lists the blocks which the sidecar has uploaded.</summary>
    public const string UploadsFile = "thanos.shipper.json";

    /// <summary>Upstream's default. Thanos numbers its releases as Prometheus does.</summary>
    private static readonly PrometheusVersion DefaultVersion = PrometheusVersion.Parse("0.42.4");

    public static PrometheusVersion VersionOf(SpecNode spec) =>
        PrometheusVersion.TryParse(spec["thanos"]["version"].Text, out var version) ? version : DefaultVersion;

    public static bool AreUploaded(SpecNode spec) =>
        spec["thanos"]["objectStorageConfig"].Exists || spec["thanos"]["objectStorageConfigFile"].NonEmptyText is not null;

    public static Compaction CompactionOf(SpecNode spec)
    {
        var prometheus = PrometheusVersion.TryParse(spec["version"].Text, out var version) ? version : SelectedObjects.DefaultVersion;
        var thanos = VersionOf(spec);
        if (spec["disableCompaction"].Boolean == true)
        {
            return Compaction.Never;
        }

        if (!AreUploaded(spec))
        {
            return Compaction.Always;
        }

        return (prometheus.Major, prometheus.Minor).CompareTo((3, 9)) >= 0 && (thanos.Major, thanos.Minor).CompareTo((0, 41)) >= 0
            ? Compaction.AfterUpload
            : Compaction.Never;
    }

    /// <summary>Secrets that the sidecar is started with, which have to be there.</summary>
    public static IEnumerable<ValueUse> Uses(SpecNode spec, string @namespace) =>
        from field in (string[])["objectStorageConfig", "tracingConfig"]
        let selector = spec["thanos"][field]
        where selector.Exists && selector["optional"].Boolean != true && spec["thanos"][$"{field}File"].NonEmptyText is null
        select new ValueUse(
            $"thanos.{field}",
            new(IsSecret: true, @namespace, selector["name"].Text ?? "", selector["key"].Text ?? ""),
            File: null
        );
}
