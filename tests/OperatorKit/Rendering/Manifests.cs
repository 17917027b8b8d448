namespace GitOpsOperator.OperatorKit.Rendering;

/// <summary>Small manifests for the rendering tests. Tests refer to their line numbers.</summary>
internal static class Manifests
{
    public const string Url = "https://git.example/platform.git";

    /// <summary><c>size</c> is on line 6 and <c>version</c> is on line 7.</summary>
    public static string Etcd(string name = "orders", string size = "3", string version = "3.5.16") =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {{name}}
            spec:
              size: {{size}}
              version: {{version}}
              storage: {size: 1Gi}

            """;

    /// <summary>A strategic merge patch. The field is on line 6.</summary>
    public static string EtcdPatch(string field, string name = "orders") =>
        $"apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata:\n  name: {name}\nspec:\n  {field}\n";

    public static string Prometheus(string more = "") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
            spec:
              replicas: 1
              retention: 7d
              ruleSelector: {}
              serviceMonitorSelector: {}
              {{more}}

            """;

    /// <summary>The first endpoint starts on line 8.</summary>
    public static string Monitor(string endpoint = "interval: 60s") =>
        $$$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata:
              name: shop
            spec:
              selector: {matchLabels: {app: shop}}
              endpoints:
                - port: web
                  {{{endpoint}}}

            """;

    /// <summary>The expression is on line 10.</summary>
    public static string Rule(string name = "targets", string expression = "up == 0") =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata:
              name: {name}
            spec:
              groups:
                - name: {name}
                  rules:
                    - alert: TargetDown
                      expr: {expression}

            """;

    public static string ConfigMap(string name, string data) =>
        $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}, namespace: flux-system}}\ndata: {data}\n";

    /// <param name="more">Further fields of <c>spec</c>. The first is on line 7.</param>
    public static string Flux(string name, string path, string more = "", string source = "flux-system") =>
        $$"""
            apiVersion: kustomize.toolkit.fluxcd.io/v1
            kind: Kustomization
            metadata: {name: {{name}}, namespace: flux-system}
            spec:
              sourceRef: {kind: GitRepository, name: {{source}}}
              path: {{path}}
              {{more.Replace("\n", "\n  ", StringComparison.Ordinal)}}

            """;

    public static string GitRepository(string name, string url, string branch = "main") =>
        $$"""
            apiVersion: source.toolkit.fluxcd.io/v1
            kind: GitRepository
            metadata: {name: {{name}}, namespace: flux-system}
            spec:
              url: {{url}}
              ref: {branch: {{branch}}}

            """;

    public static string Application(string path, string more = "", string server = "https://kubernetes.default.svc", string url = Url) =>
        $$"""
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata: {name: app, namespace: argocd}
            spec:
              destination: {server: "{{server}}", namespace: shop}
              source:
                repoURL: {{url}}
                path: {{path}}
                {{more}}

            """;

    /// <param name="more">A further field of <c>spec</c>.</param>
    public static string ApplicationSet(string generator, string path = "{{path}}", string @namespace = "shop", string more = "") =>
        $$"""
            apiVersion: argoproj.io/v1alpha1
            kind: ApplicationSet
            metadata: {name: set, namespace: argocd}
            spec:
              generators: [{{generator}}]
              template:
                metadata: {name: '{{path}}'}
                spec:
                  destination: {name: in-cluster, namespace: '{{@namespace}}'}
                  source: {repoURL: '{{Url}}', path: '{{path}}'}
              {{more}}

            """;
}
