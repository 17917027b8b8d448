using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>
/// The commands that complete a migration. prometheus-operator stops before this operator receives its settings, so the two operators never
/// write the kubelet Service at the same time. The servers keep running with their last configuration between those two commands.
/// </summary>
internal sealed partial class MigrationCommands(StackRelease release, ConversionRequest request, string operatorNamespace)
{
    public IEnumerable<string> Describe(IEnumerable<string> manifests, string stackValues, string operatorValues)
    {
        yield return "  # Commit the manifests.";
        yield return $"  {FormatCommit(manifests)}";
        var removal = release.RemovesOperator ? " and remove prometheus-operator" : "";
        yield return $"  # Pause the chart's servers{removal}. The pods keep running.";
        yield return $"  {FormatStackUpgrade(stackValues)}";
        yield return "  # Install or upgrade GitOps Operator, which takes over the pods. deploy/chart is in the project's checkout.";
        yield return "  # If you installed a released chart, replace deploy/chart with that chart's .tgz file.";
        yield return $"  {FormatOperatorInstall(operatorValues)}";
        yield return "  # Wait until the takeover is complete.";
        yield return $"  {FormatWait()}";
    }

    private string FormatCommit(IEnumerable<string> manifests) =>
        $"git add {JoinArguments([.. manifests])} && git commit -m {Quote($"Migrate {release.Name.Name} to GitOps Operator")} && git push";

    /// <summary>Pins the chart version, because Helm would otherwise upgrade the whole stack to the latest version.</summary>
    private string FormatStackUpgrade(string values) =>
        JoinArguments([
            "helm",
            "upgrade",
            release.Name.Name,
            release.Chart == StackRelease.UpstreamChart && release.ValuesPrefix.IsEmpty ? $"prometheus-community/{release.Chart}" : "CHART",
            .. FormatFlag("--version", release.ChartVersion),
            .. FormatFlag("--namespace", release.Name.Namespace),
            "--reuse-values",
            .. FormatFlag("--values", values),
            .. FormatClusterFlags("--kube-context"),
        ]);

    private string FormatOperatorInstall(string values) =>
        JoinArguments([
            .. "helm upgrade --install gitops-operator deploy/chart".Split(' '),
            .. FormatFlag("--namespace", operatorNamespace),
            "--create-namespace",
            "--reset-then-reuse-values",
            .. FormatFlag("--values", values),
            "--wait",
            .. FormatClusterFlags("--kube-context"),
        ]);

    private string FormatWait() =>
        JoinArguments([
            "gitops-operator",
            "wait",
#pragma warning disable CA1308 // The domain of a key is lowercase.
            .. release.Servers.Select(server => new ClusterKey(server.Kind.ToLowerInvariant(), server.Namespace, server.Name).ToString()),
#pragma warning restore CA1308
            .. FormatFlag("--timeout", "30m"),
            .. FormatFlag("--operator", operatorNamespace == StackOptions.DefaultOperatorNamespace ? null : $"{operatorNamespace}/default"),
            .. FormatClusterFlags("--context"),
        ]);

    private string[] FormatClusterFlags(string contextFlag) =>
        [.. FormatFlag("--kubeconfig", request.Kubeconfig), .. FormatFlag(contextFlag, request.Context)];

    private static string[] FormatFlag(string name, string? value) => value is null ? [] : [name, value];

    private static string JoinArguments(params string[] arguments) => string.Join(' ', arguments.Select(Quote));

    private static string Quote(string argument) =>
        SafeArgumentRegex().IsMatch(argument) ? argument : $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"\A[-A-Za-z0-9_./:+@]+\z")]
    private static partial Regex SafeArgumentRegex();
}
