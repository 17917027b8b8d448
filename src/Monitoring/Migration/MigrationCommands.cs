using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>
/// The commands that complete a migration. prometheus-operator stops before this operator receives its settings, so the two operators never
/// write the kubelet Service at the same time. The servers keep running with their last configuration between those two commands.
/// </summary>
internal sealed partial class MigrationCommands(StackRelease release, ConversionRequest request, string operatorNamespace)
{
    public IEnumerable<string> ListCommandLines(IEnumerable<string> manifestPaths, string stackValuesPath, string operatorValuesPath)
    {
        yield return "  # Commit the manifests.";
        yield return $"  {FormatCommit(manifestPaths)}";
        var removal = release.RemovesOperator ? " and remove prometheus-operator" : "";
        yield return $"  # Pause the chart's servers{removal}. The pods keep running.";
        yield return $"  {FormatStackUpgrade(stackValuesPath)}";
        yield return "  # Install or upgrade GitOps Operator, which takes over the pods. deploy/chart is in the project's checkout.";
        yield return "  # If you installed a released chart, replace deploy/chart with that chart's .tgz file.";
        yield return $"  {FormatOperatorInstall(operatorValuesPath)}";
        yield return "  # Wait until the takeover is complete.";
        yield return $"  {FormatWaitCommand()}";
    }

    private string FormatCommit(IEnumerable<string> manifestPaths)
    {
        var commitMessage = $"Migrate {release.Name.Name} to GitOps Operator";
        return $"git add {JoinArguments([.. manifestPaths])} && git commit -m {Quote(commitMessage)} && git push";
    }

    /// <summary>Pins the chart version, because Helm would otherwise upgrade the whole stack to the latest version.</summary>
    private string FormatStackUpgrade(string valuesPath)
    {
        var isUpstreamChart = release.Chart == StackRelease.UpstreamChart && release.ValuesPrefix.IsEmpty;
        var chartReference = isUpstreamChart ? $"prometheus-community/{release.Chart}" : "CHART";
        return JoinArguments([
            "helm",
            "upgrade",
            release.Name.Name,
            chartReference,
            .. FormatFlag("--version", release.ChartVersion),
            .. FormatFlag("--namespace", release.Name.Namespace),
            "--reuse-values",
            .. FormatFlag("--values", valuesPath),
            .. FormatClusterFlags("--kube-context"),
        ]);
    }

    private string FormatOperatorInstall(string valuesPath) =>
        JoinArguments([
            .. "helm upgrade --install gitops-operator deploy/chart".Split(' '),
            .. FormatFlag("--namespace", operatorNamespace),
            "--create-namespace",
            "--reset-then-reuse-values",
            .. FormatFlag("--values", valuesPath),
            "--wait",
            .. FormatClusterFlags("--kube-context"),
        ]);

    private string FormatWaitCommand()
    {
#pragma warning disable CA1308 // The domain of a key is lowercase.
        var clusterKeys = release.Servers.Select(server => new ClusterKey(server.Kind.ToLowerInvariant(), server.Namespace, server.Name));
#pragma warning restore CA1308
        var customOperator = operatorNamespace == StackOptions.DefaultOperatorNamespace ? null : $"{operatorNamespace}/default";
        return JoinArguments([
            "gitops-operator",
            "wait",
            .. clusterKeys.Select(key => key.ToString()),
            .. FormatFlag("--timeout", "30m"),
            .. FormatFlag("--operator", customOperator),
            .. FormatClusterFlags("--context"),
        ]);
    }

    private string[] FormatClusterFlags(string contextFlag) =>
        [.. FormatFlag("--kubeconfig", request.Kubeconfig), .. FormatFlag(contextFlag, request.Context)];

    private static string[] FormatFlag(string name, string? value) => value is null ? [] : [name, value];

    private static string JoinArguments(params string[] arguments) => string.Join(' ', arguments.Select(Quote));

    private static string Quote(string argument) =>
        SafeArgumentRegex().IsMatch(argument) ? argument : $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"\A[-A-Za-z0-9_./:+@]+\z")]
    private static partial Regex SafeArgumentRegex();
}
