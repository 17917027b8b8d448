using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

internal static class AgentValidator
{
    private const string DaemonSet = "DaemonSet";

    /// <summary>The fields that prometheus-operator's CRD rejects in combination with <c>mode: DaemonSet</c>.</summary>
    private static readonly string[] StatefulSetOnlyFields =
    [
        "additionalScrapeConfigs",
        "persistentVolumeClaimRetentionPolicy",
        "probeNamespaceSelector",
        "probeSelector",
        "replicas",
        "scrapeConfigNamespaceSelector",
        "scrapeConfigSelector",
        "serviceMonitorNamespaceSelector",
        "serviceMonitorSelector",
        "shardingStrategy",
        "storage",
    ];

    /// <summary>Returns the error message for a field that only servers support, or null for any other field.</summary>
    public static string? GetServerOnlyFieldError(string path)
    {
        var isServerField = MonitoringFieldTable.Table.GetFields("PrometheusSpec").Any(field => path == $"spec.{field.Name}");
        if (!isServerField)
        {
            return null;
        }

        return "PrometheusAgent does not support this field, because agents do not store data, evaluate rules or serve queries. "
            + "Remove the field";
    }

    /// <param name="parsedSpec">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        if (parsedSpec["mode"].Text == DaemonSet)
        {
            foreach (var field in StatefulSetOnlyFields.Where(spec.Has))
            {
                RejectFieldInDaemonSetMode(spec, field);
            }

            if (parsedSpec["shards"].WholeNumber > 1)
            {
                RejectFieldInDaemonSetMode(spec, "shards");
            }
        }

        if (PrometheusVersion.TryParse(parsedSpec["version"].Text, out var version) && version < PrometheusMode.AgentSince)
        {
            spec.AddError(
                "version",
                $"Prometheus {version} does not support agent mode. Use {PrometheusMode.AgentSince} or later",
                PrometheusValidationRules.Agent
            );
        }

        if (parsedSpec["remoteWrite"].Count == 0)
        {
            spec.Findings.Warn(
                spec.Location,
                spec.GetPath("remoteWrite"),
                "missing remote write endpoint. An agent does not store data, so all scraped samples would be lost. Add an endpoint",
                PrometheusValidationRules.Agent
            );
        }
    }

    private static void RejectFieldInDaemonSetMode(Fields spec, string field) =>
        spec.AddError(
            field,
            $"cannot be used in {DaemonSet} mode. In this mode, each node runs one agent that has no storage and scrapes only "
                + "the PodMonitor targets on that node. Remove this field or change the mode",
            PrometheusValidationRules.Agent
        );
}
