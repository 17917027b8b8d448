using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>Runs commands as processes, with promtool, amtool and Kustomize on the PATH.</summary>
[Tier(Tier.Test)]
public sealed class ValidateToolsTests : IDisposable
{
    private const string Header = "apiVersion: monitoring.coreos.com/v1\nmetadata: {name: a}\n";

    private readonly TestRepository _git = new();

    public void Dispose() => _git.Dispose();

    [Theory]
    [InlineData(Binaries.Newest)]
    [InlineData(Binaries.Old, Traits = [Tier.Trait, Tier.Long])]
    public async Task Promtool_and_amtool_are_found_on_the_PATH(string role)
    {
        _git.Commit(
            "Add manifests",
            ("rule.yaml", Header + "kind: PrometheusRule\nspec: {groups: [{name: a, rules: [{alert: A, expr: 'rate(queue_length) >'}]}]}"),
            ("server.yaml", Header + "kind: Alertmanager\nspec: {}"),
            (
                "secret.yaml",
                "apiVersion: v1\nkind: Secret\nmetadata: {name: alertmanager-a}\n"
                    + "stringData: {alertmanager.yaml: '{route: {receiver: a}, receivers: [{name: a}]}'}"
            )
        );

        var (code, output) = await ValidateAsync(role);

        Assert.Equal(4, code);
        Assert.Contains("promtool validation failed", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Not checked", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("plan")]
    [InlineData("sync", Traits = [Tier.Trait, Tier.Long])]
    public async Task Commands_that_observe_clusters_validate_with_the_tools_on_the_PATH(string command)
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => Header + "kind: Prometheus\nspec: {ruleSelector: {}}");
        world.Commit("rule.yaml", _ => Header + "kind: PrometheusRule\nspec: {groups: [{name: a, rules: [{alert: A, expr: 'up = 0'}]}]}");
        world.Commit("server.yaml", _ => Header + "kind: Alertmanager\nspec: {}");
        var configuration = new ToyCommands(world).Configure(settings: "prometheus: {enabled: true}\nalertmanager: {enabled: true}");
        string[] arguments = command == "plan" ? [world.Repository] : ["--timeout", "30"];

        var (code, output) = await RunAsync(Binaries.Newest, [command, "--config", configuration, .. arguments]);

        Assert.Contains("promtool validation failed", output, StringComparison.Ordinal);
        Assert.DoesNotContain("is not installed", output, StringComparison.Ordinal);
        Assert.Equal(4, code);
    }

    [Fact]
    public async Task Warning_about_a_shared_component_is_printed_once_with_a_count()
    {
        _git.Commit(
            "Add a component",
            ("shared/kustomization.yaml", "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [rule.yaml]"),
            (
                "shared/rule.yaml",
                Header + "kind: PrometheusRule\nspec: {groups: [{name: a, rules: [{alert: A, expr: 'up{job=\"${APP}\"}'}]}]}"
            ),
            ("a/kustomization.yaml", "namespace: a\ncomponents: [../shared]"),
            ("b/kustomization.yaml", "namespace: b\ncomponents: [../shared]"),
            ("c/kustomization.yaml", "namespace: c\ncomponents: [../shared]")
        );

        var (_, output) = await ValidateAsync(Binaries.Old);
        var (_, verboseOutput) = await ValidateAsync(Binaries.Old, "--verbose");

        Assert.Contains("(and 2 more", output, StringComparison.Ordinal);
        Assert.EndsWith("0 errors, 1 warning\n", output, StringComparison.Ordinal);
        Assert.EndsWith("0 errors, 3 warnings\n", verboseOutput, StringComparison.Ordinal);
    }

    private Task<(int Code, string Text)> ValidateAsync(string role, params string[] flags) =>
        RunAsync(role, ["validate", _git.Work, .. flags]);

    private static Task<(int Code, string Text)> RunAsync(string role, string[] arguments)
    {
        var promtool = Path.Combine(Binaries.Folder, "prometheus", Binaries.Prometheus(role));
        var amtool = Path.Combine(Binaries.Folder, "alertmanager", Binaries.Alertmanager(role));
        var path = $"PATH={AppContext.BaseDirectory}:{promtool}:{amtool}:{Environment.GetEnvironmentVariable("PATH")}";
        return Programs.RunAsync("env", [path, "gitops-operator", .. arguments], "", TestContext.Current.CancellationToken);
    }
}
