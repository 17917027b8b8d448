using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Performs the validation that is specific to PrometheusAgent manifests.</summary>
internal static class AgentFaults
{
    private const string DaemonSet = "DaemonSet";

    /// <summary>The fields that prometheus-operator's CRD rejects in combination with <c>mode: DaemonSet</c>.</summary>
    private static readonly string[] NotOnEachNode =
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
    public static string? WordsOfServers(string path) =>
        MonitoringFieldTable.Table.GetFields("PrometheusSpec").Any(field => path == $"spec.{field.Name}")
            ? "only kind Prometheus has it: an agent keeps no history, evaluates no rules and answers no queries; remove it"
            : null;

    /// <param name="read">The spec with the API server's defaults applied.</param>
    public static void Check(Fields spec, SpecNode read)
    {
        if (read["mode"].Text == DaemonSet)
        {
            foreach (var field in NotOnEachNode.Where(spec.Has))
            {
                Refuse(spec, field);
            }

            if (read["shards"].WholeNumber > 1)
            {
                Refuse(spec, "shards");
            }
        }

        if (PrometheusVersion.TryParse(read["version"].Text, out var version) && version < PrometheusMode.AgentSince)
        {
            spec.Error(
                "version",
                $"Prometheus {version} cannot be an agent; give {PrometheusMode.AgentSince} or later",
                PrometheusRules.Agent
            );
        }

        if (read["remoteWrite"].Count == 0)
        {
            spec.Findings.Warn(
                spec.Location,
                spec.PathOf("remoteWrite"),
                "missing; an agent keeps nothing, so that all that it scrapes is lost; name where it is to be sent",
                PrometheusRules.Agent
            );
        }
    }

    private static void Refuse(Fields spec, string field) =>
        spec.Error(
            field,
            $"contradicts mode: {DaemonSet}: one agent runs on each node, keeps nothing, and scrapes what PodMonitors select there; remove "
                + "one of the two",
            PrometheusRules.Agent
        );
}
