using GitOpsOperator.OperatorKit.Charts;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Layouts in which the version and the limit reach the chart <c>shop</c> through another file, chart or source.</summary>
internal static class IndirectLayouts
{
    private const string FromConfigMap = "postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}";

    public static (string, string?)[] ListFiles(string name, string chartUrl, int version, int limit)
    {
        var source =
            "apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: charts, namespace: flux-system}\n"
            + $"spec: {{url: '{chartUrl}'}}\n---\n";
        string Release(object chartVersion, object value) =>
            source + ReleaseCheckout.Release($"{chartVersion}.0.0", $"values:\n  limit: {value}", "shop", "shop");
        var settings = ConfigMap("settings", $"{{LIMIT: '{limit}', VERSION: '{version}'}}");
        var siblings = $"{Flux("apps", "./apps", FromConfigMap)}---\n{Flux("settings", "./settings")}";
        return name switch
        {
            "sibling-rule" =>
            [
                ("cluster/flux.yaml", siblings),
                ("settings/settings.yaml", settings),
                ("apps/rule.yaml", Rule("shop", "latency > ${LIMIT} + ${VERSION}").Replace("TargetDown", "Slow")),
            ],
            "sibling-release" =>
            [
                ("cluster/flux.yaml", siblings),
                ("settings/settings.yaml", settings),
                ("apps/shop.yaml", Release("${VERSION}", "${LIMIT}")),
            ],
            "overlays" =>
            [
                ("base/kustomization.yaml", "resources: [shop.yaml]"),
                ("base/shop.yaml", Release(version, 0)),
                ("cluster/production/kustomization.yaml", Overlay(limit)),
                ("cluster/staging/kustomization.yaml", Overlay(7)),
            ],
            "clusters" =>
            [
                ("cluster/east/flux.yaml", Flux("all", "./apps")),
                ("cluster/east/settings.yaml", ConfigMap("settings", "{LIMIT: '7', VERSION: '1'}")),
                ("cluster/west/flux.yaml", Flux("all", "./apps")),
                ("cluster/west/settings.yaml", settings),
                ("apps/flux.yaml", Flux("shop", "./shop", FromConfigMap)),
                ("shop/shop.yaml", Release("${VERSION}", "${LIMIT}")),
            ],
            "oci" =>
            [
                ("cluster/flux.yaml", Flux("apps", "./apps").Replace("GitRepository", "OCIRepository")),
                ("apps/shop.yaml", Release(version, limit)),
            ],
            "root-values" =>
            [
                .. ReleaseCheckout.LocalChart("cluster/root", ApplicationTemplate(chartUrl)),
                ("cluster/root/values.yaml", "version: 1\nlimit: 7"),
                ("cluster/root/values-prod.yaml", $"version: {version}\nlimit: {limit}"),
            ],
            "nested" =>
            [
                ("cluster/root.yaml", Application("root")),
                .. ReleaseCheckout.LocalChart("root", Release("{{ .Values.version }}", "{{ .Values.limit }}")),
                ("root/values.yaml", $"version: {version}\nlimit: {limit}"),
            ],
            _ =>
            [
                ("cluster/flux.yaml", Flux("apps", "./apps", FromConfigMap.Replace("ConfigMap", "Secret"))),
                (
                    "cluster/secret.yaml",
                    $"apiVersion: v1\nkind: Secret\nmetadata: {{name: settings}}\nstringData: {{LIMIT: 'ENC[{limit}]'}}\nsops: {{}}"
                ),
                ("apps/shop.yaml", Release(version, "${LIMIT}")),
            ],
        };
    }

    private static string Overlay(int limit) =>
        "resources: [../../base]\npatches:\n- target: {kind: HelmRelease}\n"
        + $"  patch: '- {{op: replace, path: /spec/values/limit, value: {limit}}}'";

    private static string ApplicationTemplate(string chartUrl) =>
        $$$"""
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata: {name: shop}
            spec:
              destination: {name: in-cluster, namespace: shop}
              source:
                repoURL: {{{chartUrl}}}
                chart: shop
                targetRevision: {{ .Values.version }}.0.0
                helm:
                  valuesObject:
                    limit: {{ .Values.limit }}
            """;
}
