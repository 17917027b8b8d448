using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Finds the <c>$(NAME)</c> references that reach a Prometheus as literal text.</summary>
internal static class PrometheusVariables
{
    private const string PodName = "POD_NAME";

    /// <summary>The variables that the operator replaces separately for each shard.</summary>
    private static readonly string[] ShardVariables = ["SHARD", "TOPOLOGY_ZONE", "INZONE_SHARD"];

    /// <summary>
    /// The fields of a Prometheus that are written to the configuration file. In fields that become arguments, the kubelet expands
    /// variables.
    /// </summary>
    private static readonly string[] ConfigurationFields =
    [
        "externalLabels",
        "alerting",
        "remoteWrite",
        "remoteRead",
        "scrapeClasses",
        "otlp",
        "tracingConfig",
        "queryLogFile",
        "scrapeFailureLogFile",
    ];

    public static ReloaderVariables Read(SpecNode spec, string @namespace) => new(spec, @namespace, [PodName, .. ShardVariables]);

    /// <summary>Returns the cause and the fix if a variable is not expanded, or null if the variable is expanded.</summary>
    /// <param name="server">The kind and name of the Prometheus, as they appear in the message.</param>
    public static string? FindProblem(ReloaderVariables variables, SpecNode spec, string name, string server, bool allowSecrets)
    {
        var isNodeVariable = name == "NODE_NAME" && spec["mode"].Text == "DaemonSet";
        if (isNodeVariable || ShardVariables.Contains(name))
        {
            return null;
        }

        return name == PodName
            ? "all replicas share one configuration file. Use the variable only in spec.externalLabels of the Prometheus"
            : variables.FindProblem(name, server, allowSecrets);
    }

    public static void CheckServer(Fields spec, SpecNode parsedSpec, ClusterKey key)
    {
        var variables = Read(parsedSpec, key.Namespace);
        foreach (var field in ConfigurationFields)
        {
            foreach (var reference in ReloaderVariables.FindReferences(spec.Mapping[field], spec.GetPath(field)))
            {
                var problem = field == "externalLabels" ? FindLabelProblem(reference.Text) : FindFieldProblem(reference.Text);
                if (problem is not null)
                {
                    spec.Findings.Add(ReloaderVariables.CreateWarning(reference, problem));
                }
            }
        }

        string? FindFieldProblem(string name) => FindProblem(variables, parsedSpec, name, "this manifest", allowSecrets: true);

        // Prometheus itself expands ${NAME} in external labels, so these labels can differ between replicas.
        string? FindLabelProblem(string name)
        {
            if (name == PodName || FindFieldProblem(name) is not { } problem)
            {
                return null;
            }

            return variables.FindPodField(name) is null
                ? problem
                : "its value is known only inside the pod. Define the variable in the env list of an entry named prometheus in "
                    + "spec.containers, and replace the parentheses with braces";
        }
    }

    /// <summary>Checks the expressions and labels of rules. prometheus-operator does not expand variables in rule files either.</summary>
    public static void CheckRules(Fields spec)
    {
        foreach (var reference in ReloaderVariables.FindReferences(spec.Mapping, spec.Path, "annotations"))
        {
            spec.Findings.Add(
                ReloaderVariables.CreateWarning(reference, "rule files do not support variables. Replace the variable with its value")
            );
        }
    }

    /// <summary>Checks a monitor against every Prometheus that selects it.</summary>
    public static IEnumerable<Finding> CheckMonitor(MonitoringManifest monitor, IReadOnlyCollection<ClusterManifest> manifests)
    {
        if (monitor.VariableReferences.Count == 0)
        {
            return [];
        }

        var servers = manifests
            .OfType<MonitoringManifest>()
            .Where(server => server.DefinesCluster && MonitorSelection.MaySelect(server, monitor))
            .Select(server => (server.Spec, server.Key.Namespace, Name: $"{server.Kind} {server.Key.Namespace}/{server.Key.Name}"))
            .DefaultIfEmpty((Spec: default, Namespace: "", Name: "this set of manifests"));
        return from server in servers
            let variables = Read(server.Spec, server.Namespace)
            from reference in monitor.VariableReferences
            let problem = FindProblem(variables, server.Spec, reference.Text, server.Name, allowSecrets: false)
            where problem is not null
            select ReloaderVariables.CreateWarning(reference, problem, monitor.Key);
    }
}
