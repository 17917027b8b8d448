using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>Warns about settings of a Prometheus or a monitor that are valid separately, but do not work together.</summary>
internal static class PrometheusConflicts
{
    private static readonly string[] SelectorPrefixes = ["serviceMonitor", "podMonitor", "probe", "scrapeConfig", "rule"];

    public static void CheckServer(Fields spec, SpecNode parsedSpec)
    {
        ServerConflicts.Check(spec, parsedSpec, "prometheus", SelectorPrefixes);
        CheckListenAddress(spec, parsedSpec);
        CheckRetentionFitsVolume(spec, parsedSpec);
        CheckThanosUser(spec, parsedSpec);
    }

    /// <summary>An upload starts with hard links to the block's files. Linux refuses them to another user, even with fsGroup.</summary>
    private static void CheckThanosUser(Fields spec, SpecNode parsedSpec)
    {
        const long PrometheusImageUser = 65534;
        const long ThanosImageUser = 1001;

        var thanos = parsedSpec["thanos"];
        var uploadsBlocks = thanos["objectStorageConfig"].Exists || thanos["objectStorageConfigFile"].NonEmptyText is not null;
        var serverUser = ServerConflicts.FindUser(parsedSpec, "prometheus") ?? PrometheusImageUser;
        var sidecarUser = ServerConflicts.FindUser(parsedSpec, "thanos-sidecar") ?? ThanosImageUser;
        if (uploadsBlocks && serverUser != sidecarUser)
        {
            spec.Warn(
                "thanos",
                "the sidecar cannot upload blocks, because it runs as a different user than Prometheus. Set runAsUser to "
                    + $"{serverUser} for both containers in spec.securityContext, except on OpenShift",
                ServerValidationRules.VolumeOwnership
            );
        }
    }

    private static void CheckRetentionFitsVolume(Fields spec, SpecNode parsedSpec)
    {
        const double RecommendedShare = 0.8;
        const long BytesPerMegabyte = 1024 * 1024;

        var volumeSize = parsedSpec["storage"]["volumeClaimTemplate"]["spec"]["resources"]["requests"]["storage"];
        if (!PrometheusSize.TryParse(parsedSpec["retentionSize"].Text, out var retentionBytes))
        {
            return;
        }

        var volumeBytes = volumeSize.Quantity ?? 0;
        if (volumeBytes > 0 && retentionBytes >= volumeBytes)
        {
            var recommendedMegabytes = (long)(volumeBytes * RecommendedShare) / BytesPerMegabyte;
            spec.Warn(
                "retentionSize",
                $"the limit is not smaller than the volume ({DisplayText.EscapeAndShorten(volumeSize.ScalarText!)}), "
                    + "so the volume fills up before "
                    + $"Prometheus deletes data. Use at most {recommendedMegabytes}MB, which leaves 20% of the volume for compaction",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    public static void CheckNamespaceSelector(Fields spec, SpecNode parsedSpec)
    {
        var selectsAllNamespaces = parsedSpec["namespaceSelector"]["any"].Boolean == true;
        if (selectsAllNamespaces && parsedSpec["namespaceSelector"]["matchNames"].Count > 0)
        {
            spec.Warn(
                "namespaceSelector",
                "matchNames is ignored, because any: true selects all namespaces. Remove one of the two fields",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    private static void CheckListenAddress(Fields spec, SpecNode parsedSpec)
    {
        var addressArguments = ServerConflicts.FindNamedListEntries(spec, "additionalArgs", "web.listen-address").ToList();
        var listensLocally = parsedSpec["listenLocal"].Boolean == true;
        if (listensLocally || addressArguments.Count == 0 || addressArguments.Exists(argument => MayBeReachableAddress(argument.Entry)))
        {
            return;
        }

        spec.Findings.Warn(
            addressArguments[0].Entry["name"]!.Location,
            $"{addressArguments[0].Path}.name",
            "the pods never become ready, because the probes and the operator connect to port 9090 of the pod's address. Remove the "
                + "flag. To listen only on the loopback address, set spec.listenLocal",
            ServerValidationRules.ConflictingSettings
        );
    }

    private static bool MayBeReachableAddress(YamlMapping argument)
    {
        if (argument["value"] is not YamlScalar { Text: var address })
        {
            return false;
        }

        var endsWithVariable = address.EndsWith(')');
        var mayUseWebPort = endsWithVariable || address.EndsWith(":9090", StringComparison.Ordinal);
        var isLoopback = address is "127.0.0.1:9090" or "localhost:9090" or "[::1]:9090";
        return mayUseWebPort && !isLoopback;
    }
}
