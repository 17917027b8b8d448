namespace GitOpsOperator.Bench;

/// <summary>
/// Generates a Flux repository in which three Kustomize overlays share a base with all releases. Each release has a rule manifest and a
/// dashboard, and each overlay gives it other values.
/// </summary>
internal static class GeneratedEnvironments
{
    private static readonly string[] Names = ["development", "staging", "production"];

    public static (string Path, string? Content)[] CreateFiles(string chartRepository)
    {
        var indexes = Enumerable.Range(0, GeneratedReleases.Count);
        return
        [
            ("apps/base/kustomization.yaml", $"resources: [{string.Join(", ", indexes.Select(index => $"app-{index}"))}]\n"),
            .. indexes.SelectMany(CreateApplication),
            .. Names.SelectMany(name => CreateEnvironment(name, chartRepository)),
        ];
    }

    private static (string Path, string? Content)[] CreateApplication(int index) =>
        [
            (
                $"apps/base/app-{index}/kustomization.yaml",
                $$"""
                namespace: app-{{index}}
                resources: [release.yaml, rule.yaml]
                configMapGenerator: [{name: dashboard, files: [dashboard.json]}]
                """
            ),
            (
                $"apps/base/app-{index}/release.yaml",
                GeneratedReleases.CreateRelease(index, GeneratedReleases.OldVersion).Content
                    + $"\n    image: {{tag: v80}}\n    ruleGroups: {FormatGroups($"Release{index}Busy")}\n"
            ),
            (
                $"apps/base/app-{index}/rule.yaml",
                $$$"""
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: app-{{{index}}}, labels: {release: app-0}}
                spec: {groups: {{{FormatGroups($"App{index}Busy")}}}}
                """
            ),
            (
                $"apps/base/app-{index}/dashboard.json",
                """
                {
                  "panels": [{"type": "timeseries", "targets": [{"expr": "load > 80"}]}],
                  "schemaVersion": 41
                }
                """
            ),
        ];

    private static (string Path, string? Content)[] CreateEnvironment(string name, string chartRepository) =>
        [
            ($"clusters/{name}/charts.yaml", GeneratedReleases.FormatRepository(chartRepository)),
            ($"clusters/{name}/apps.yaml", GeneratedReleases.FormatKustomization("apps", $"apps/{name}")),
            (
                $"apps/{name}/kustomization.yaml",
                $$"""
                resources: [../base]
                patches:
                - target: {kind: HelmRelease}
                  patch: '[{"op": "add", "path": "/spec/values/cluster", "value": "{{name}}"}]'
                """
            ),
        ];

    private static string FormatGroups(string alert) => $"[{{name: load, rules: [{{alert: {alert}, expr: load > 80, for: 5m}}]}}]";
}
