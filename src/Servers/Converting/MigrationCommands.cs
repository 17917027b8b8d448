using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Converting;

/// <summary>
/// The commands that complete a migration. prometheus-operator stops before this operator receives its settings, so the two operators never
/// write the kubelet Service at the same time. The servers keep running with their last configuration between those two commands.
/// </summary>
internal sealed partial class MigrationCommands(StackRelease release, ConversionRequest request, string operatorNamespace)
{
    public IEnumerable<string> Describe(IEnumerable<string> manifests, string stackValues, string operatorValues)
    {
        yield return "  # Commit the manifests.";
        yield return $"  {Commit(manifests)}";
        var removal = release.RemovesOperator ? " and remove prometheus-operator" : "";
        yield return $"  # Pause the chart's servers{removal}. The pods keep running.";
        yield return $"  {UpgradeStack(stackValues)}";
        yield return "  # Install or upgrade GitOps Operator, which takes over the pods. deploy/chart is in the project's checkout.";
        yield return "  # If you installed a released chart, replace deploy/chart with that chart's .tgz file.";
        yield return $"  {InstallOperator(operatorValues)}";
        yield return "  # Wait until the takeover is complete.";
        yield return $"  {Wait()}";
    }

    private string Commit(IEnumerable<string> manifests) =>
        $"git add {Join([.. manifests])} && git commit -m {Quote($"Migrate {release.Name.Name} to GitOps Operator")} && git push";

    /// <summary>Pins the chart version, because Helm would otherwise upgrade the whole stack to the latest version.</summary>
    private string UpgradeStack(string values) =>
        Join([
            "helm",
            "upgrade",
            release.Name.Name,
            release.Chart == StackRelease.UpstreamChart && release.ValuesPrefix.IsEmpty ? $"prometheus-community/{release.Chart}" : "CHART",
            .. Flag("--version", release.ChartVersion),
            .. Flag("--namespace", release.Name.Namespace),
            "--reuse-values",
            .. Flag("--values", values),
            .. SelectCluster("--kube-context"),
        ]);

    private string InstallOperator(string values) =>
        Join([
            .. "helm upgrade --install gitops-operator deploy/chart".Split(' '),
            .. Flag("--namespace", operatorNamespace),
            "--create-namespace",
            "--reset-then-reuse-values",
            .. Flag("--values", values),
            "--wait",
            .. SelectCluster("--kube-context"),
        ]);

    private string Wait() =>
        Join([
            "gitops-operator",
            "wait",
#pragma warning disable CA1308 // The domain of a key is lowercase.
            .. release.Servers.Select(server => new ClusterKey(server.Kind.ToLowerInvariant(), server.Namespace, server.Name).ToString()),
#pragma warning restore CA1308
            .. Flag("--timeout", "30m"),
            .. Flag("--operator", operatorNamespace == StackOptions.DefaultOperatorNamespace ? null : $"{operatorNamespace}/default"),
            .. SelectCluster("--context"),
        ]);

    private string[] SelectCluster(string contextFlag) =>
        [.. Flag("--kubeconfig", request.Kubeconfig), .. Flag(contextFlag, request.Context)];

    private static string[] Flag(string name, string? value) => value is null ? [] : [name, value];

    private static string Join(params string[] words) => string.Join(' ', words.Select(Quote));

    private static string Quote(string word) =>
        SafeWord().IsMatch(word) ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"\A[-A-Za-z0-9_./:+@]+\z")]
    private static partial Regex SafeWord();
}
