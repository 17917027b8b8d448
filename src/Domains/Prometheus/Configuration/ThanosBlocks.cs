namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Specifies when Prometheus compacts its two-hour blocks.</summary>
internal enum Compaction
{
    /// <summary>Prometheus compacts blocks normally.</summary>
    Always,

    /// <summary>Prometheus compacts only the blocks that the sidecar has uploaded.</summary>
    AfterUpload,

    /// <summary>Compaction is disabled, so that the sidecar can upload the original blocks.</summary>
    Never,
}

/// <summary>
/// Coordinates compaction with the Thanos sidecar, which uploads only uncompacted blocks (https://thanos.io/tip/components/sidecar.md/).
/// </summary>
internal static class ThanosBlocks
{
    /// <summary>The file in the data folder that lists the blocks that the sidecar has uploaded.</summary>
    public const string UploadsFile = "thanos.shipper.json";

    /// <summary>prometheus-operator's default Thanos version. Thanos versions have the same format as Prometheus versions.</summary>
    private static readonly PrometheusVersion DefaultVersion = PrometheusVersion.Parse("0.42.4");

    /// <summary>The chart sets only the image, so its tag stands in for a missing version.</summary>
    public static PrometheusVersion GetVersion(SpecNode spec)
    {
        var versionText = spec["thanos"]["version"].NonEmptyText ?? GetImageTag(spec["thanos"]["image"].Text);
        var isThanosVersion = PrometheusVersion.TryParse(versionText, out var version) && version.Major == 0;
        return isThanosVersion ? version : DefaultVersion;
    }

    private static string? GetImageTag(string? image)
    {
        var imageWithoutDigest = image?.Split('@')[0];
        return imageWithoutDigest?.Split(':')[^1];
    }

    public static bool AreUploaded(SpecNode spec) =>
        spec["thanos"]["objectStorageConfig"].Exists || spec["thanos"]["objectStorageConfigFile"].NonEmptyText is not null;

    public static Compaction GetCompaction(SpecNode spec)
    {
        if (spec["disableCompaction"].Boolean == true)
        {
            return Compaction.Never;
        }

        if (!AreUploaded(spec))
        {
            return Compaction.Always;
        }

        return SupportsDelayedCompaction(spec) ? Compaction.AfterUpload : Compaction.Never;
    }

    private static bool SupportsDelayedCompaction(SpecNode spec)
    {
        var prometheusVersion = PrometheusVersion.TryParse(spec["version"].Text, out var version)
            ? version
            : SelectedObjects.DefaultVersion;
        var thanosVersion = GetVersion(spec);
        var canPrometheusDelay = prometheusVersion.IsAtLeastRelease(3, 9);
        var canThanosDelay = (thanosVersion.Major, thanosVersion.Minor).CompareTo(ThanosReleases.FirstWithDelayedCompaction) >= 0;
        return canPrometheusDelay && canThanosDelay;
    }

    /// <summary>Returns the Secret values that must exist before the sidecar can start.</summary>
    public static IEnumerable<ValueUse> ListSecretUses(SpecNode spec, string @namespace)
    {
        string[] secretFields = ["objectStorageConfig", "tracingConfig"];
        foreach (var field in secretFields)
        {
            var selector = spec["thanos"][field];
            var isOptional = selector["optional"].Boolean == true;
            var isReplacedByFile = spec["thanos"][$"{field}File"].NonEmptyText is not null;
            if (selector.Exists && !isOptional && !isReplacedByFile)
            {
                var reference = new ValueReference(IsSecret: true, @namespace, selector["name"].Text ?? "", selector["key"].Text ?? "");
                yield return new ValueUse($"thanos.{field}", reference, FileName: null);
            }
        }
    }
}
