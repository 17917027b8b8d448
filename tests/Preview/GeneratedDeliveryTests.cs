using System.Diagnostics;
using System.Text.RegularExpressions;
using GitOpsOperator.OperatorKit.Charts;
using GitOpsOperator.OperatorKit.Rendering;
using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Changes one input of a Flux, Argo CD or Kustomize layout, and checks <c>preview</c> against Helm and Kustomize.</summary>
public sealed partial class GeneratedDeliveryTests
{
    private const string Template = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: shop}
        spec: {groups: [{name: g, rules: [{alert: Slow, expr: "latency > {{ .Values.limit }} + OFFSET"}]}]}
        """;

    /// <summary>These layouts keep the limit in <c>env/shop.yaml</c>.</summary>
    private static readonly string[] DirectLayouts = ["flux", "flux-local", "argo", "argo-local", "argo-set", "argo-plugin", "kustomize"];

    /// <summary>If the chart's location is permitted, a report is not enough for these layouts.</summary>
    private static readonly string[] ReplayedLayouts = ["sibling-rule", "sibling-release", "overlays", "clusters", "oci"];

    private static readonly string[] Layouts = [.. DirectLayouts, .. ReplayedLayouts, "root-values", "nested", "encrypted"];

    [Fact, Tier(Tier.Test)]
    public Task Changed_rule_is_replayed_or_reported() => CheckAsync(rounds: 1);

    [Fact, Tier(Tier.Long)]
    public Task Changed_rule_is_replayed_or_reported_in_many_layouts() => CheckAsync(rounds: 8);

    private static async Task CheckAsync(int rounds)
    {
        ReleaseCheckout.RequireHelm();
        var random = new Random(TestSeed.Choose());
        await using var prometheus = await MockPrometheus.StartAsync();
        await using var charts = await ChartRepositoryServer.StartAsync();
        var archives = new Dictionary<int, byte[]>();
        foreach (var version in (int[])[1, 2])
        {
            var files = new Dictionary<string, string> { ["templates/rule.yaml"] = Template.Replace("OFFSET", $"{version}") };
            archives[version] = charts.Add("shop", $"{version}.0.0", files);
        }

        var failures = new List<string>();
        var location = $"--helm-location={charts.Url}";
        foreach (var name in Enumerable.Repeat(Layouts, rounds).SelectMany(names => names))
        {
            string Pick(params string[] choices) => choices[random.Next(choices.Length)];
            var layout = new Layout(
                name,
                charts.Url,
                Pick(Manifests.Url, "https://mirror.example/a.git"),
                Pick("in-cluster", "production")
            );
            var before = new Inputs(Version: 1, Limit: 1, Replicas: 1);
            var after = random.GetItems([before with { Version = 2 }, before with { Limit = 2 }, before with { Replicas = 2 }], 1)[0];
            string[] flags = Pick("", "--helm", location, location) is { Length: > 0 } flag ? [flag] : [];
            using var checkout = new PreviewCheckout($"http://127.0.0.1:{prometheus.Port}", [.. layout.ListFiles(before)])
            {
                Folder = Pick("", "cluster"),
            };
            var oldRule = await RenderRuleAsync(checkout, layout, before, archives[before.Version]);
            layout.ListFiles(after).ForEach(file => checkout.Write(file.Path, file.Text!));
            var newRule = await RenderRuleAsync(checkout, layout, after, archives[after.Version]);

            var (code, output, errors) = await checkout.RunAsync([.. flags, "--output=json", $"--repository-url={Manifests.Url}"]);

            var result = JsonNode.Parse(output.Length > 0 ? output : "{}")!;
            var needsReplay = ReplayedLayouts.Contains(name) && flags.Contains(location);
            var isReported = $"{result["rules"]}".Contains("Slow") || (!needsReplay && $"{result["files"]}".Contains("notPreviewed"));
            var isCorrect = oldRule != newRule ? code == 1 && isReported : code == 0 || after.Replicas == 1;
            failures.AddRange(isCorrect ? [] : [$"exit code {code}: {layout} {after} /{checkout.Folder} {string.Concat(flags)} {errors}"]);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static async Task<string> RenderRuleAsync(PreviewCheckout checkout, Layout layout, Inputs inputs, byte[] archive)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var archivePath = $"{checkout.Git.Work}.tgz";
        await File.WriteAllBytesAsync(archivePath, archive, cancellationToken);
        var values = layout.IsDirect ? "--values=env/shop.yaml" : $"--set=limit={inputs.Limit}";
        string[] command =
            layout.Name == "kustomize"
                ? ["kustomize", "build", "cluster/shop"]
                : ["helm", "template", layout.HasLocalChart ? "charts/shop" : archivePath, values];
        var start = new ProcessStartInfo(Binaries.RequireTool(command[0]), command[1..])
        {
            WorkingDirectory = checkout.Git.Work,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return Assert.Single(ExpressionRegex().Matches(output)).Value;
    }

    [GeneratedRegex("latency > .*")]
    private static partial Regex ExpressionRegex();

    private sealed record Inputs(int Version, int Limit, int Replicas);

    private sealed record Layout(string Name, string ChartUrl, string GitUrl, string Destination)
    {
        public bool HasLocalChart => Name is "flux-local" or "argo-local" or "argo-plugin";

        public bool IsDirect => DirectLayouts.Contains(Name);

        public List<(string Path, string? Text)> ListFiles(Inputs inputs) =>
            [
                ("cluster/up.yaml", Manifests.Rule()),
                (
                    "cluster/web.yaml",
                    $"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: a}}\nspec: {{replicas: {inputs.Replicas}}}"
                ),
                ("env/shop.yaml", $"limit: {(IsDirect ? inputs.Limit : 0)}\n"),
                .. HasLocalChart ? ReleaseCheckout.LocalChart("charts/shop", Template.Replace("OFFSET", $"{inputs.Version}")) : [],
                .. IsDirect ? ListSources(inputs) : IndirectLayouts.ListFiles(Name, ChartUrl, inputs.Version, inputs.Limit),
            ];

        private (string, string?)[] ListSources(Inputs inputs)
        {
            var remoteSources =
                $"sources: [{{repoURL: '{ChartUrl}', chart: shop, targetRevision: {inputs.Version}.0.0, "
                + $"helm: {{valueFiles: [$values/env/shop.yaml]}}}}, {{repoURL: '{GitUrl}', ref: values}}]";
            var localSource = $"source: {{repoURL: '{GitUrl}', path: charts/shop, ";
            return Name switch
            {
                "argo" => [("cluster/app.yaml", Application(remoteSources))],
                "argo-local" => [("cluster/app.yaml", Application(localSource + "helm: {valueFiles: [../../env/shop.yaml]}}"))],
                "argo-plugin" => [("cluster/app.yaml", Application(localSource + "plugin: {name: helm-wrapper}}"))],
                "argo-set" => [("cluster/app.yaml", ApplicationSet(remoteSources))],
                "flux" => Flux($"chart: shop, version: {inputs.Version}.0.0, sourceRef: {{kind: HelmRepository, name: charts}}"),
                "flux-local" => Flux(
                    "chart: charts/shop, reconcileStrategy: Revision, sourceRef: {kind: GitRepository, name: flux-system}"
                ),
                _ => Kustomize(inputs),
            };
        }

        private string Application(string sources) =>
            $"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: shop}}\nspec: {Spec(sources)}";

        private string ApplicationSet(string sources) =>
            "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: shop}\n"
            + $"spec: {{generators: [{{scmProvider: {{}}}}], template: {{metadata: {{name: shop}}, spec: {Spec(sources)}}}}}";

        private string Spec(string sources) => $"{{destination: {{name: {Destination}, namespace: shop}}, {sources}}}";

        private (string, string?)[] Flux(string chart) =>
            [
                ("cluster/shop.yaml", Manifests.Flux("shop", "./env")),
                (
                    "env/kustomization.yaml",
                    "namespace: shop\nresources: [release.yaml]\n"
                        + "configMapGenerator: [{name: values, files: [values.yaml=shop.yaml], options: {disableNameSuffixHash: true}}]"
                ),
                (
                    "env/release.yaml",
                    $"apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {{name: charts}}\n"
                        + $"spec: {{url: '{ChartUrl}'}}"
                        + "\n---\napiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop}\n"
                        + $"spec: {{chart: {{spec: {{{chart}}}}}, valuesFrom: [{{kind: ConfigMap, name: values}}]}}"
                ),
            ];

        private static (string, string?)[] Kustomize(Inputs inputs) =>
            [
                ("cluster/shop/kustomization.yaml", $"resources: [../../base/v{inputs.Version}]"),
                ("base/v1/rule.yaml", Manifests.Rule("shop", $"latency > {inputs.Limit}").Replace("TargetDown", "Slow")),
                ("base/v1/kustomization.yaml", "resources: [rule.yaml]"),
                ("base/v2/kustomization.yaml", "resources: [../v1]\npatches: [{path: patch.yaml, target: {kind: PrometheusRule}}]"),
                ("base/v2/patch.yaml", "- {op: replace, path: /spec/groups/0/rules/0/expr, value: latency > 9}"),
            ];
    }
}
