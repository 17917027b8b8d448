using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Reports Helm charts, which the operator does not render.</summary>
internal static class HelmCharts
{
    /// <summary>The chart that most teams use for the software that this operator manages.</summary>
    public const string MonitoringStack = "kube-prometheus-stack";

    private const string MigrationAdvice =
        $"{MonitoringStack} is installed by Helm, which the operator does not run. To migrate the installation, see docs/migrating.md";

    public static Finding Warn(SourceLocation location, string chart) =>
        RenderRules.Warn(
            RenderRules.HelmSkipped,
            location,
            chart.Contains(MonitoringStack, StringComparison.Ordinal)
                ? MigrationAdvice
                : $"skipped the Helm chart {Shown.Quoted(chart)}: the operator does not run Helm, so the chart's manifests are not read"
        );

    /// <summary>Returns the migration advice if a HelmRelease or an Application installs the monitoring stack.</summary>
    public static Finding? FindMonitoringStack(YamlMapping manifest)
    {
        string[] names = manifest.Text("kind") switch
        {
            "HelmRelease" => [manifest.Text("spec", "chart", "spec", "chart"), manifest.Text("spec", "chartRef", "name")],
            "Application" =>
            [
                .. manifest
                    .Items("spec", "sources")
                    .Append(manifest.At("spec", "source"))
                    .Select(source => source.Text("chart") is { Length: > 0 } chart ? chart : HelmPathOf(source)),
            ],
            _ => [],
        };
        return names.Any(name => name.EndsWith(MonitoringStack, StringComparison.Ordinal))
            ? Warn(manifest.Location, MonitoringStack)
            : null;
    }

    /// <summary>Keeps only the first migration advice, because one line is enough for a repository.</summary>
    public static IEnumerable<Finding> WithoutRepeatedAdvice(IEnumerable<Finding> findings) =>
        findings.DistinctBy(finding => finding.Message == MigrationAdvice ? null : finding);

    private static string HelmPathOf(YamlNode? source) => source.At("helm") is null ? "" : source.Text("path").TrimEnd('/');
}
