using System.Text;

namespace GitOpsOperator.Preview.Tests;

/// <summary>
/// The ways in which teams store rules and routes. Each <c>@</c> stands for a number from 1 to 9, and <c>NAME</c> for a unique name.
/// </summary>
internal static class GeneratedLayouts
{
    private const string Rule = "{alert: NAME, expr: up > @, for: @m, labels: {severity: s@}, annotations: {summary: text @}}";
    private const string Groups = $"[{{name: NAME, interval: @m, rules: [{Rule}, {{record: 'NAME:up', expr: up * @}}]}}]";
    private const string Header =
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: NAME, labels: {team: t@}}\n";
    private const string FixedSpec = "spec: {groups: [{name: a, rules: [{alert: NAME, expr: up}]}]}";
    private const string Routing =
        "{route: {receiver: a, group_by: [l@], routes: [{receiver: b, match: {team: t@}, repeat_interval: @h, mute_time_intervals: [m]}]},"
        + " receivers: [{name: a}, {name: b, webhook_configs: [{url: 'http://pager.example/@'}]}], global: {resolve_timeout: @m},"
        + " time_intervals: [{name: m, time_intervals: [{months: ['@']}]}], inhibit_rules: [{target_match: {team: t@}}]}";

    private const string Release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: NAME}\n";
    private const string Deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n";
    private const string Chart = "apiVersion: v2\nname: NAME\nversion: 1.0.0\n";

    /// <summary>Each number changes the deployed rules or the routing configuration.</summary>
    public static readonly (string Path, string Text)[][] Alerting =
    [
        [("rules.yml", $"groups: {Groups}")],
        [("alerts.rules", $"groups: {Groups}")],
        [("rules.json", """{"groups": [{"name": "a", "rules": [{"alert": "NAME", "expr": "up > @"}]}]}""")],
        [
            (
                "mimir.yaml",
                $"namespace: a\ngroups: {Groups}\n---\nnamespace: b\ngroups: [{{name: b, source_tenants: [t@], rules: [{Rule}]}}]"
            ),
        ],
        [("loki.yaml", """groups: [{name: a, rules: [{alert: NAME, expr: 'rate({app="a"} |= "error" [5m]) > @'}]}]""")],
        [("prometheus.yml", "rule_files: [a.yml]\nglobal: {external_labels: {a: b}}\nscrape_configs: [{job_name: j@}]")],
        [("manifest.yaml", $"{Header}spec: {{groups: {Groups}}}")],
        [("hosts/web.json", """[{"targets": ["web@:9100"], "labels": {"job": "j@"}}]""")],
        [("prometheus.yml", "scrape_configs: []\nremote_write: [{url: 'http://a/@', write_relabel_configs: [{action: drop, regex: m@}]}]")],
        [("main.tf", "resource \"helm_release\" \"a\" {\n  values = [<<EOF\nlimits:\n  errors: @\nEOF\n  ]\n}\n")],
        [("app.yaml", $"{Deployment}spec: {{template: {{metadata: {{annotations: {{prometheus.io/port: '8@'}}}}}}}}")],
        [("map.yaml", $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{labels: {{a: b@}}}}\ndata:\n  r@.yml: |\n    groups: {Groups}\n")],
        [("vars/main.yml", $"groups_@: {Groups}\nextra: [{Rule}]")],
        [("vars/main.yml", "NAME_limit: @"), ("rules.yml.j2", "groups:\n- rules:\n  - alert: A\n    expr: up > {{ NAME_limit }}")],
        [("settings.env", "LIMIT_NAME=@"), ("rules.yml", "groups: [{name: a, rules: [{alert: A, expr: 'up > ${LIMIT_NAME}'}]}]")],
        [
            ("config.libsonnet", "{\n  NAMELimit: @,\n}"),
            ("a.libsonnet", "{alert: 'A', expr: 'up > %(NAMELimit)s' % $._config, 'for': '@m'}"),
        ],
        [("rules.tf", "rule {\n  alert = \"A\"\n  expr = \"up > @\"\n}")],
        [("main.tf", "resource \"helm_release\" \"NAME\" {\n  version = \"@\"\n  values = var.NAME\n}"), ("a.tfvars", "NAME = @")],
        [("exporter.yaml", Release + "spec: {chart: {spec: {chart: node-exporter}}, values: {image: {tag: v@}}}")],
        [("prometheus.yml", "global: {evaluation_interval: 1m, external_labels: {site: s}}\nrule_files: [r@/*.yml]")],
        [("release.yaml", Release + "spec:\n  chart:\n    spec:\n      chart: kube-prometheus-stack\n      version: @.0.0")],
        [
            (
                "release.yaml",
                Release + $"spec: {{values: {{defaultRules: {{disabled: {{A@: true}}}}, alertmanager: {{config: {Routing}}}}}}}"
            ),
        ],
        [("config.yml", Routing)],
        [("helmfile.yaml", "releases: [{chart: a/b, version: @, values: [../../env/NAME.yaml]}]"), ("../../env/NAME.yaml", "etcd: @")],
        [("kustomization.yaml", "resources: ['https://git.example/monitoring?ref=v@']")],
        [("values.yaml", "kubeEtcd: {enabled: @}\nalertmanager: {alertmanagerSpec: {configSecret: s@}}")],
        [("compose.yml", "services: {a: {volumes: ['./rules:/etc/r@']}}"), ("rules/a.yml", $"groups: {Groups}")],
        [("secret.yaml", $"apiVersion: v1\nkind: Secret\nmetadata: {{name: s@}}\ndata:\n  alertmanager.yaml: BASE64{Routing}")],
        [("slack.tmpl", """{{ define "title" }}@ {{ .CommonLabels.alertname }}{{ end }}""")],
        [
            (
                "team.yaml",
                PreviewManifests.Routes("receiver: chat, groupWait: @m, matchers: [{name: a, value: v@}]").Replace("orders", "NAME")
            ),
        ],
        [
            ("Chart.yaml", Chart),
            ("values.yaml", "queue: {limit: @}\nwindow: @m"),
            ("templates/_helpers.tpl", """{{ define "NAME.range" }}{{ .Values.window }}@s{{ end }}"""),
            ("templates/a.yaml", Header + """spec: {alert: A, expr: rate(a[{{ include "NAME.range" . }}]) > {{ .Values.queue.limit }} }"""),
        ],
        [
            ("../../base/NAME/kustomization.yaml", "resources: [rule.yaml]"),
            ("../../base/NAME/rule.yaml", Header + FixedSpec),
            (
                "kustomization.yaml",
                "namespace: n@\nresources: [../../base/NAME]\npatches: [{path: p.json, target: {kind: PrometheusRule}}]"
            ),
            ("p.json", """[{"op": "add", "path": "/spec/groups/0/rules/0/for", "value": "@m"}]"""),
        ],
        [
            ("../../base/NAME/generated.yml", $"groups: {Groups}"),
            ("kustomization.yaml", "configMapGenerator: [{name: NAME-@, files: [../../base/NAME/generated.yml]}]"),
        ],
    ];

    /// <summary>No number affects alerts.</summary>
    public static readonly (string Path, string Text)[][] Unrelated =
    [
        [("README.md", $"groups: {Groups}")],
        [("comment.yml", "# note @\ngroups: [{name: a, rules: [{alert: NAME, expr: up}]}]")],
        [("a_test.yml", "rule_files: [r@.yml]\nevaluation_interval: @m\ntests: [{alert_rule_test: [{eval_time: @m, alertname: A}]}]")],
        [("promtail.yml", "scrape_configs: [{job_name: j@, pipeline_stages: []}]")],
        [("dashboard.json", """{"panels": [{"alert": {"name": "a"}, "thresholds": [@], "targets": [{"expr": "up > @"}]}]}""")],
        [("compose.yml", "services: {alertmanager: {image: 'alertmanager:0.2@'}}")],
        [("NAME.libsonnet", "// note @\n{}"), ("a.jsonnet", "(import 'NAME.libsonnet') + {alert: 'A', expr: 'up'}")],
        [("main.go", "const alertThreshold = @"), ("Dockerfile", "FROM golang:1.2@"), (".golangci.yml", "run: {timeout: @m}")],
        [
            ("kustomization.yaml", "resources: [app.yaml]\nconfigMapGenerator: [{name: NAME-@, files: [app.conf]}]"),
            ("app.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: NAME}\nspec: {replicas: @}"),
            ("app.conf", "workers @"),
        ],
        [("main.tf", "resource \"aws_s3_bucket\" \"monitoring\" {\n  bucket = \"b@\"\n}\nresource \"helm_release\" \"a\" {\n}")],
        [("playbook.yml", "- hosts: all\n  tasks: [{name: Install, apt: {name: vim@}}]"), ("nginx.conf", "workers @;")],
        [("release.yaml", Release + "spec: {chart: {spec: {chart: web}}, values: {web: {image: {tag: v@}}}}")],
        [
            (
                "app.yaml",
                "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: NAME}\n"
                    + "spec: {source: {repoURL: 'https://git.example/web.git', path: k8s, targetRevision: v@}}"
            ),
        ],
        [("en.json", """{"alertTitle": "@"}""")],
        [("collector.yml", "receivers:\n  otlp/receiver: {port: @}")],
        [("build/rules.yml", $"groups: {Groups}"), (".gitignore", "build/")],
        [("old/rules.yml", $"groups: {Groups}"), (".gitopsignore", "old/")],
        [("broken.yaml", $"{Header.Replace('@', '1')}spec: ["), ("notes.txt", "@")],
        [
            ("Chart.yaml", Chart),
            ("values.yaml", "image: {tag: v@}\nprobe: {failureThreshold: @}\nautoscaling: {cpuThreshold: @}"),
            ("templates/pod.yaml", "kind: Pod\nimage: {{ .Values.image.tag }}-@"),
        ],
    ];

    /// <summary>Returns the files below <c>deploy/NAME</c>, with the numbers in the order of their placeholders.</summary>
    public static List<(string Path, string? Text)> Render((string Path, string Text)[] layout, string name, IEnumerable<int> numbers)
    {
        var remaining = new Queue<int>(numbers);
        return [.. layout.Select(file => ($"deploy/{name}/{file.Path.Replace("NAME", name)}", (string?)Complete(file.Text)))];

        string Complete(string template)
        {
            var text = string.Concat(
                template.Replace("NAME", name).Select(letter => letter == '@' ? $"{remaining.Dequeue()}" : $"{letter}")
            );
            return text.Split("BASE64") is [var plain, var secret] ? plain + Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)) : text;
        }
    }
}
