using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Finds the <c>$(NAME)</c> references that reach a Prometheus as literal text.</summary>
internal static class PrometheusVariables
{
    private const string PodNameVariable = "POD_NAME";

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

    public static ReloaderVariables Read(SpecNode spec, string @namespace) => new(spec, @namespace, [PodNameVariable, .. ShardVariables]);

    /// <summary>Returns the cause and the fix if a variable is not expanded, or null if the variable is expanded.</summary>
    /// <param name="serverName">The kind and name of the Prometheus, as they appear in the message.</param>
    public static string? FindExpansionProblem(
        ReloaderVariables variables,
        SpecNode spec,
        string variableName,
        string serverName,
        bool allowSecrets
    )
    {
        var isNodeVariable = variableName == "NODE_NAME" && spec["mode"].Text == "DaemonSet";
        if (isNodeVariable || ShardVariables.Contains(variableName))
        {
            return null;
        }

        return variableName == PodNameVariable
            ? "all replicas share one configuration file. Use the variable only in spec.externalLabels of the Prometheus"
            : variables.FindExpansionProblem(variableName, serverName, allowSecrets);
    }

    public static void CheckServer(Fields spec, SpecNode parsedSpec, ClusterKey key)
    {
        var variables = Read(parsedSpec, key.Namespace);
        foreach (var field in ConfigurationFields)
        {
            foreach (var reference in ReloaderVariables.FindReferences(spec.Mapping[field], spec.GetPath(field)))
            {
                var problem =
                    field == "externalLabels"
                        ? FindExternalLabelProblem(variables, parsedSpec, reference.Text)
                        : FindServerFieldProblem(variables, parsedSpec, reference.Text);
                if (problem is not null)
                {
                    spec.Findings.Add(ReloaderVariables.CreateWarning(reference, problem));
                }
            }
        }
    }

    private static string? FindServerFieldProblem(ReloaderVariables variables, SpecNode spec, string variableName) =>
        FindExpansionProblem(variables, spec, variableName, "this manifest", allowSecrets: true);

    /// <summary>Prometheus itself expands <c>${NAME}</c> in external labels, so these labels can differ between replicas.</summary>
    private static string? FindExternalLabelProblem(ReloaderVariables variables, SpecNode spec, string variableName)
    {
        if (variableName == PodNameVariable)
        {
            return null;
        }

        var problem = FindServerFieldProblem(variables, spec, variableName);
        if (problem is not null && variables.FindPodField(variableName) is not null)
        {
            return "its value is known only inside the pod. Define the variable in the env list of an entry named prometheus in "
                + "spec.containers, and replace the parentheses with braces";
        }

        return problem;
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

        var selectingServers = manifests
            .OfType<MonitoringManifest>()
            .Where(server => server.DefinesCluster && MonitorSelection.MaySelect(server, monitor))
            .ToList();
        if (selectingServers.Count == 0)
        {
            return ListVariableWarnings(monitor, serverSpec: default, serverNamespace: "", serverName: "this set of manifests");
        }

        return selectingServers.SelectMany(server =>
            ListVariableWarnings(monitor, server.Spec, server.Key.Namespace, $"{server.Kind} {server.Key.Namespace}/{server.Key.Name}")
        );
    }

    private static IEnumerable<Finding> ListVariableWarnings(
        MonitoringManifest monitor,
        SpecNode serverSpec,
        string serverNamespace,
        string serverName
    )
    {
        var variables = Read(serverSpec, serverNamespace);
        foreach (var reference in monitor.VariableReferences)
        {
            if (FindExpansionProblem(variables, serverSpec, reference.Text, serverName, allowSecrets: false) is { } problem)
            {
                yield return ReloaderVariables.CreateWarning(reference, problem, monitor.Key);
            }
        }
    }
}
