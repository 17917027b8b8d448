using GitOpsOperator.TestKit.Charts;

namespace GitOpsOperator.Bench;

/// <summary>Generates a Flux repository in which each release has its own Kustomization, and the charts of those releases.</summary>
internal static class GeneratedReleases
{
    public const int Count = 100;
    public const string Folder = "clusters/production";
    public const string LargeChart = "kube-prometheus-stack";
    public const string SmallChart = "small";
    public const string OldVersion = "1.0.0";
    public const string NewVersion = "2.0.0";

    private const string Metadata = """
        {{- define "metadata" -}}
        namespace: {{ .Release.Namespace }}
        labels:
          release: {{ .Release.Name }}
          helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
        annotations:
          checksum/values: {{ toYaml .Values.settings | sha256sum }}
        {{- end }}
        """;

    public static (string Path, string? Content)[] CreateFiles(string chartRepository) =>
        [($"{Folder}/charts.yaml", FormatRepository(chartRepository)), .. Enumerable.Range(0, Count).SelectMany(CreateApplication)];

    public static string FormatRepository(string url) =>
        $$"""
            apiVersion: source.toolkit.fluxcd.io/v1
            kind: HelmRepository
            metadata: {name: charts, namespace: flux-system}
            spec: {interval: 1h, url: "{{url}}"}
            """;

    public static string FormatKustomization(string name, string path) =>
        $$"""
            apiVersion: kustomize.toolkit.fluxcd.io/v1
            kind: Kustomization
            metadata: {name: {{name}}, namespace: flux-system}
            spec:
              interval: 10m
              path: ./{{path}}
              prune: true
              sourceRef: {kind: GitRepository, name: flux-system}
            """;

    /// <summary>Release 0 uses the large chart, and all others use the small chart.</summary>
    public static (string Path, string? Content) CreateRelease(int index, string version) =>
        (
            $"apps/app-{index}/release.yaml",
            $$"""
            apiVersion: helm.toolkit.fluxcd.io/v2
            kind: HelmRelease
            metadata: {name: app-{{index}}}
            spec:
              interval: 1h
              chart:
                spec:
                  chart: {{(index == 0 ? LargeChart : SmallChart)}}
                  version: {{version}}
                  sourceRef: {kind: HelmRepository, name: charts, namespace: flux-system}
              values:
                threshold: 5
            """
        );

    /// <summary>Creates a manifest that is in the same Kustomize build as a release, but does not affect it.</summary>
    public static (string Path, string? Content) CreateService(int index, int port) =>
        (
            $"apps/app-{index}/service.yaml",
            $"apiVersion: v1\nkind: Service\nmetadata:\n  name: app-{index}\nspec:\n  ports:\n  - port: {port}\n"
        );

    /// <summary>Like kube-prometheus-stack, the large chart has many rules and dashboards, long values, and megabytes of CRDs.</summary>
    public static byte[] PackChart(string name, string version)
    {
        var (rules, dashboards, crds, settings) = name == LargeChart ? (35, 25, 10, 400) : (2, 0, 0, 10);
        var files = new Dictionary<string, string>
        {
            ["values.yaml"] = "threshold: 1\nsettings:\n" + Repeat(settings, item => $"  setting{item}: {{enabled: true, port: {item}}}\n"),
            ["templates/_helpers.tpl"] = Metadata,
            ["templates/custom-rules.yaml"] =
                FormatHead("monitoring.coreos.com/v1", "PrometheusRule", "custom")
                + "spec: {groups: {{ .Values.ruleGroups | default list | toJson }} }\n",
        };
        Add(name == LargeChart ? 1 : 0, "templates/server", FormatServer);
        Add(rules, "templates/rules", FormatRules);
        Add(dashboards, "templates/dashboard", FormatDashboard);
        Add(crds, "crds/crd", FormatCrd);
        return TestChart.Pack(name, version, files);

        void Add(int count, string prefix, Func<int, string> format)
        {
            for (var index = 0; index < count; index++)
            {
                files[$"{prefix}-{index}.yaml"] = format(index);
            }
        }
    }

    private static (string Path, string? Content)[] CreateApplication(int index) =>
        [
            ($"{Folder}/app-{index}.yaml", FormatKustomization($"app-{index}", $"apps/app-{index}")),
            ($"apps/app-{index}/kustomization.yaml", $"namespace: app-{index}\nresources: [release.yaml, service.yaml]\n"),
            CreateRelease(index, OldVersion),
            CreateService(index, port: 80),
        ];

    private static string FormatHead(string apiVersion, string kind, string name) =>
        $$$"""
            apiVersion: {{{apiVersion}}}
            kind: {{{kind}}}
            metadata:
              name: {{ .Release.Name }}-{{{name}}}
              {{- include "metadata" . | nindent 2 }}

            """;

    private static string FormatServer(int index) =>
        FormatHead("monitoring.coreos.com/v1", "Prometheus", $"server-{index}") + "spec: {ruleSelector: {}, ruleNamespaceSelector: {}}\n";

    private static string FormatRules(int group) =>
        FormatHead("monitoring.coreos.com/v1", "PrometheusRule", $"rules-{group}")
        + $"spec:\n  groups:\n  - name: group-{group}\n    rules:\n"
        + Repeat(10, rule => $$$"""
                    - alert: Errors{{{group}}}x{{{rule}}}
                      expr: sum by (namespace, job) (rate(errors_{{{group}}}_{{{rule}}}_total[5m])) > {{ .Values.threshold }}
                      for: 15m
                      labels:
                        severity: warning
                      annotations:
                        summary: The error rate of component {{{rule}}} has exceeded its threshold for more than 15 minutes.
                        runbook_url: https://runbooks.example.com/group-{{{group}}}/errors-{{{rule}}}

                """);

    private static string FormatDashboard(int index) =>
        FormatHead("v1", "ConfigMap", $"dashboard-{index}")
        + "data:\n  dashboard.json: |-\n    ["
        + Repeat(200, panel =>
            $$"""{"id":{{panel}},"type":"timeseries","targets":[{"expr":"sum(rate(requests_{{index}}_total[5m]))"}],"span":6},"""
        )
        + "{}]\n";

    private static string FormatCrd(int index) =>
        $"apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: kind{index}s.example.com\nspec:\n"
        + Repeat(5000, field => $"  field{field}:\n    type: string\n    description: Field {field} configures kind {index}.\n");

    private static string Repeat(int count, Func<int, string> format) => string.Concat(Enumerable.Range(0, count).Select(format));
}
