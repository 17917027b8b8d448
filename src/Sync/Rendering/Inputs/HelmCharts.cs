using System.Security.Cryptography;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Sync.Rendering.Inputs;

internal static class HelmCharts
{
    public const string FileName = "Chart.yaml";

    /// <summary>The kinds that define a Flux release, its chart or its values.</summary>
    public static readonly string[] FluxKinds =
    [
        "HelmRelease",
        "HelmChart",
        "HelmRepository",
        "OCIRepository",
        "GitRepository",
        "ConfigMap",
        "Secret",
    ];

    /// <summary>Keeps only the name of a Secret, and a digest that reveals an edit.</summary>
    public static YamlMapping HideSecret(YamlNode? secret, string text)
    {
        var location = secret?.Location ?? default;
        var metadata = ((string[])["name", "namespace"]).Select(field => (field, secret.Find("metadata", field)));
        return YamlTrees.ToMapping(
            location,
            ("kind", secret.Find("kind")),
            ("metadata", YamlTrees.ToMapping(location, metadata)),
            ("digest", YamlTrees.ToScalar(location, Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)))))
        );
    }

    public static bool IsChart(SourceEntry? folder) => folder?.FindChild(FileName) is not null;

    /// <summary>Returns the innermost chart that contains a file, or null.</summary>
    public static string? FindEnclosingChart(SourceTree tree, string file) =>
        TreePath.ListFromRoot(TreePath.GetParent(file)).LastOrDefault(folder => IsChart(tree.Find(folder)));

    public static Finding CreateSkippedChartWarning(SourceLocation location, string chart, ManifestFilter filter) =>
        AdviseMigration(location, [chart], filter)
        ?? RenderRules.CreateWarning(
            RenderRules.HelmSkipped,
            location,
            $"skipped the Helm chart {DisplayText.Quote(chart)}: the operator never applies a chart's manifests"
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
            $"{chartName} is installed with Helm, and the operator never applies a chart's manifests. To migrate it to the operator, see "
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
