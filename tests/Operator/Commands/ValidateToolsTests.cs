using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Operator.Tests.Commands;

/// <summary>Runs <c>validate</c> as a process, with promtool, amtool and Kustomize on its PATH.</summary>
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

    private Task<(int Code, string Text)> ValidateAsync(string role, params string[] flags)
    {
        var promtool = Path.Combine(Binaries.Folder, "prometheus", Binaries.Prometheus(role));
        var amtool = Path.Combine(Binaries.Folder, "alertmanager", Binaries.Alertmanager(role));
        var path = $"PATH={AppContext.BaseDirectory}:{promtool}:{amtool}:{Environment.GetEnvironmentVariable("PATH")}";
        return Programs.RunAsync(
            "env",
            [path, "gitops-operator", "validate", _git.Work, .. flags],
            "",
            TestContext.Current.CancellationToken
        );
    }
}
