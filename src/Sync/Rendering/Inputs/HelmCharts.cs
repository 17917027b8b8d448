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
        var kind = manifest.GetText("kind");
        var sources = manifest.GetItems("spec", "sources").Append(manifest.Find("spec", "source"));
        string[] chartNames = kind switch
        {
            "HelmRelease" => [manifest.GetText("spec", "chart", "spec", "chart"), manifest.GetText("spec", "chartRef", "name")],
            "Application" => [.. sources.Select(GetChartNameOrPath)],
            _ => [],
        };
        var advice = AdviseMigration(manifest.Location, chartNames, filter);
        if (advice is not null && kind == "HelmRelease")
        {
            return advice with { Cause = RenderRules.ForeignKindCause };
        }

        return advice;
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
        var message =
            $"{chartName} is installed with Helm, and the operator does not render Helm charts. To migrate it to the operator, see "
            + "docs/monitoring/migration.md";
        return chartName is null ? null : RenderRules.CreateWarning(RenderRules.HelmMigration, location, message, chartName);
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
