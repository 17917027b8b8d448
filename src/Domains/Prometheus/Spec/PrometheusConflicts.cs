using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Warns about settings of a Prometheus or a monitor that are valid separately, but do not work together.</summary>
internal static class PrometheusConflicts
{
    private static readonly string[] SelectorPrefixes = ["serviceMonitor", "podMonitor", "probe", "scrapeConfig", "rule"];

    public static void CheckServer(Fields spec, SpecNode parsedSpec)
    {
        ServerConflicts.Check(spec, parsedSpec, "prometheus", SelectorPrefixes);
        CheckListenAddress(spec, parsedSpec);
        var volumeSize = parsedSpec["storage"]["volumeClaimTemplate"]["spec"]["resources"]["requests"]["storage"];
        var hasLimit = PrometheusSize.TryParse(parsedSpec["retentionSize"].Text, out var limit);
        if (hasLimit && volumeSize.Quantity is { } size && size > 0 && limit >= size)
        {
            spec.Warn(
                "retentionSize",
                $"the limit is not smaller than the volume ({DisplayText.Shorten(volumeSize.ScalarText!)}), so the volume fills up before "
                    + $"Prometheus deletes data. Use at most {(long)(size * 0.8) >> 20}MB, which leaves 20% of the volume for compaction",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    public static void CheckMonitor(Fields spec, SpecNode parsedSpec)
    {
        if (parsedSpec["namespaceSelector"]["any"].Boolean == true && parsedSpec["namespaceSelector"]["matchNames"].Count > 0)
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
        var arguments = ServerConflicts.FindEntries(spec, "additionalArgs", "web.listen-address").ToList();
        if (parsedSpec["listenLocal"].Boolean == true || arguments.Count == 0 || arguments.Exists(argument => IsReachable(argument.Entry)))
        {
            return;
        }

        spec.Findings.Warn(
            arguments[0].Entry["name"]!.Location,
            $"{arguments[0].Path}.name",
            "the pods never become ready, because the probes and the operator connect to port 9090 of the pod's address. Remove the "
                + "flag. To listen only on the loopback address, set spec.listenLocal",
            ServerValidationRules.ConflictingSettings
        );

        static bool IsReachable(YamlMapping argument) =>
            argument["value"] is YamlScalar { Text: var address }
            && (address.EndsWith(":9090", StringComparison.Ordinal) || address.EndsWith(')'))
            && address is not ("127.0.0.1:9090" or "localhost:9090" or "[::1]:9090");
    }
}
