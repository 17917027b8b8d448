using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>Tests the expansion of the config reloader's variables in an Alertmanager configuration.</summary>
public sealed class VariableTests
{
    private const string Spec =
        "alertmanagerConfigSelector: {}\ncontainers: [{name: config-reloader, env: [{name: REGION, value: north}, "
        + "{name: KEY, valueFrom: {secretKeyRef: {name: pager, key: text}}}, "
        + "{name: SITE, valueFrom: {configMapKeyRef: {name: site, key: text}}}, "
        + "{name: ABSENT, valueFrom: {configMapKeyRef: {name: missing, key: text}}}]}]";

    [Fact]
    public async Task Base_configuration_expands_all_variables_and_reports_undefined_ones()
    {
        var rendered = await RenderAsync(Desired(Spec), BaseWith("$(REGION)-$(KEY)-$(UNDEFINED)"));

        Assert.Contains("north-hidden-$(UNDEFINED)", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.Contains("$(UNDEFINED) is not expanded", Assert.Single(rendered.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Base_configuration_without_variables_keeps_its_text() =>
        Assert.Equal((await RenderAsync(Desired(""))).Files!.Text, (await RenderAsync(Desired(Spec))).Files!.Text);

    [Fact]
    public async Task Missing_value_refuses_the_base_configuration()
    {
        var rendered = await RenderAsync(Desired(Spec), BaseWith("$(ABSENT)"));

        Assert.Null(rendered.Files);
        Assert.Contains("monitoring/missing, key text", rendered.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AlertmanagerConfig_cannot_read_a_Secret_of_the_Alertmanager()
    {
        var config = ConfigWith("$(REGION)/$(SITE)/$(KEY)");

        var rendered = await RenderAsync(Desired(Spec, config));

        Assert.Contains("https://chat.example/north/hidden/$(KEY)", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.Equal(3, Read(config).Findings.Count(finding => finding.Rule == "unexpanded-variable"));
    }

    [Fact]
    public async Task Missing_value_affects_only_the_AlertmanagerConfig_that_uses_it()
    {
        var rendered = await RenderAsync(Desired(Spec, ConfigWith("$(ABSENT)")));

        Assert.DoesNotContain("chat.example", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.Contains(rendered.Notes, note => note.Contains("monitoring/missing, key text", StringComparison.Ordinal));
    }

    private static string BaseWith(string key) => $"{Base}  pagerduty_configs:\n  - routing_key: {key}\n";

    private static string ConfigWith(string path) =>
        Config(
            "monitoring",
            "orders",
            $"route: {{receiver: chat}}\nreceivers: [{{name: chat, webhookConfigs: [{{url: 'https://chat.example/{path}'}}]}}]"
        );
}
