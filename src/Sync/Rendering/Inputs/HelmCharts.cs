using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

internal static class HelmCharts
{
    public static Finding CreateSkippedChartWarning(SourceLocation location, string chart, ManifestFilter filter) =>
        AdviseMigration(location, [chart], filter)
        ?? RenderRules.CreateWarning(
            RenderRules.HelmSkipped,
            location,
            $"skipped the Helm chart {DisplayText.Quote(chart)}: the operator does not run Helm, so the chart's manifests are not read"
        );

    public static Finding? AdviseMigration(YamlMapping manifest, ManifestFilter filter)
    {
        switch (manifest.GetText("kind"))
        {
            case "HelmRelease":
                string[] chartNames = [manifest.GetText("spec", "chart", "spec", "chart"), manifest.GetText("spec", "chartRef", "name")];
                var advice = AdviseMigration(manifest.Location, chartNames, filter);
                return advice is null ? null : advice with { Cause = RenderRules.ForeignKindCause };
            case "Application":
                var sources = manifest.GetItems("spec", "sources").Append(manifest.Find("spec", "source"));
                return AdviseMigration(manifest.Location, [.. sources.Select(GetChartNameOrPath)], filter);
            default:
                return null;
        }
    }

    /// <summary>Removes duplicate migration warnings, so that each chart is reported once per repository.</summary>
    public static IEnumerable<Finding> WithoutRepeatedAdvice(IEnumerable<Finding> findings) =>
        findings
            .GroupBy(finding => finding.Rule == RenderRules.HelmMigration.Id ? finding with { Location = default, Cause = null } : finding)
            .Select(duplicates => duplicates.MaxBy(RenderRules.IsOmission)!);

    private static Finding? AdviseMigration(SourceLocation location, string[] chartNames, ManifestFilter filter)
    {
        var chartName = filter.MigratableCharts.FirstOrDefault(chart =>
            chartNames.Any(name => name.EndsWith(chart, StringComparison.Ordinal))
        );
        if (chartName is null)
        {
            return null;
        }

        var message =
            $"{chartName} is installed with Helm, and the operator does not render Helm charts. To migrate it to the operator, see "
            + "docs/monitoring/migration.md";
        return RenderRules.CreateWarning(RenderRules.HelmMigration, location, message, chartName);
    }

    private static string GetChartNameOrPath(YamlNode? source)
    {
        if (source.GetText("chart") is { Length: > 0 } chartName)
        {
            return chartName;
        }

        return source.Find("helm") is null ? "" : source.GetText("path").TrimEnd('/');
    }
}
