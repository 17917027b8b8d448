using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Reports Helm charts, which the operator does not render.</summary>
internal static class HelmCharts
{
    public static Finding Warn(SourceLocation location, string chart, ManifestFilter filter) =>
        AdviseMigration(location, [chart], filter)
        ?? RenderRules.Warn(
            RenderRules.HelmSkipped,
            location,
            $"skipped the Helm chart {DisplayText.Quoted(chart)}: the operator does not run Helm, so the chart's manifests are not read"
        );

    /// <summary>
    /// Returns a warning with migration advice if a Flux HelmRelease or an Argo CD Application installs a chart that the operator can
    /// replace.
    /// </summary>
    public static Finding? AdviseMigration(YamlMapping manifest, ManifestFilter filter)
    {
        var sources = manifest.Items("spec", "sources").Append(manifest.At("spec", "source"));
        string[] names = manifest.Text("kind") switch
        {
            "HelmRelease" => [manifest.Text("spec", "chart", "spec", "chart"), manifest.Text("spec", "chartRef", "name")],
            "Application" => [.. sources.Select(source => source.Text("chart") is { Length: > 0 } chart ? chart : HelmPathOf(source))],
            _ => [],
        };
        return AdviseMigration(manifest.Location, names, filter);
    }

    /// <summary>Removes duplicate migration warnings, so that each chart is reported once per repository.</summary>
    public static IEnumerable<Finding> WithoutRepeatedAdvice(IEnumerable<Finding> findings) =>
        findings.DistinctBy(finding => finding.Rule == RenderRules.HelmMigration.Id ? finding with { Location = default } : finding);

    private static Finding? AdviseMigration(SourceLocation location, string[] names, ManifestFilter filter) =>
        filter.MigratableCharts.FirstOrDefault(chart => names.Any(name => name.EndsWith(chart, StringComparison.Ordinal))) is { } found
            ? RenderRules.Warn(
                RenderRules.HelmMigration,
                location,
                $"{found} is installed with Helm, and the operator does not render Helm charts. To migrate it to the operator, see "
                    + "docs/monitoring/migration.md",
                found
            )
            : null;

    private static string HelmPathOf(YamlNode? source) => source.At("helm") is null ? "" : source.Text("path").TrimEnd('/');
}
