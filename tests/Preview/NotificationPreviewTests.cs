namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> reads notification times and templates from plain files and from AlertmanagerConfigs.</summary>
[Tier(Tier.Test)]
public sealed class NotificationPreviewTests
{
    private const string Routing = """
        route: {receiver: chat, group_wait: 10s}
        templates: [/etc/alertmanager/*.tmpl]
        receivers: [{name: chat, slack_configs: [{api_url: 'http://chat.example', title: '{{ template "title" . }}'}]}]
        """;

    private const string Templates = """
        {{ define "title" }}{{ .CommonLabels.alertname }}{{ end }}
        {{ define "slack.default.text" }}{{ range .Alerts }}{{ .Annotations.summary }}{{ end }}{{ end }}
        """;

    private const string Config = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: team, namespace: shop}
        spec:
          route: {receiver: team, groupBy: [alertname]}
          receivers: [{name: team, slackConfigs: [{apiURL: {name: slack, key: url}, title: '{{ .GroupLabels.alertname }}'}]}]
        """;

    [Theory]
    [InlineData("slack.tmpl", ".CommonLabels.alertname", ".CommonLabels.alertname | toUpper", null)]
    [InlineData("slack.tmpl", ".CommonLabels.alertname", ".Labels.alertname", "\"title\" of chat reads a field that does not exist")]
    [InlineData("slack.tmpl", ".summary", ".sumary", "\"text\" of chat is empty")]
    [InlineData("slack.tmpl", "\"title\"", "\"headline\"", "\"title\" of chat calls an undefined name")]
    [InlineData("alertmanager.yml", "10s", "1m", null)]
    [InlineData("alertmanager.yml", "10s", "10h", "Page would reach shop/team/team up to 10h late")]
    [InlineData(
        "team.yaml",
        "groupBy: [alertname]",
        "groupBy: [alertname], repeatInterval: 1d",
        "Page would reach shop/team/team only every"
    )]
    [InlineData("team.yaml", "groupBy: [alertname]", "groupBy: [namespace]", "\"title\" of shop/team/team is empty")]
    public async Task Edit_is_judged_by_its_effect_on_the_notifications(string path, string oldText, string newText, string? expected)
    {
        var rules = PreviewCheckout.RuleFile(
            "alert: Page, expr: vector(1), labels: {namespace: shop}, annotations: {summary: text}",
            "alert: Chat, expr: vector(1), annotations: {summary: text}"
        );
        (string Path, string? Text)[] files =
        [
            ("rules.yml", rules),
            ("alertmanager.yml", Routing),
            ("slack.tmpl", Templates),
            ("team.yaml", Config),
        ];
        await using var mock = await MockPrometheus.StartAsync();
        using var checkout = new PreviewCheckout($"http://127.0.0.1:{mock.Port}", files);
        checkout.Write(path, files.Single(file => file.Path == path).Text!.Replace(oldText, newText));

        var (_, output, _) = await checkout.RunAsync("--output=json");

        var result = JsonNode.Parse(output)!;
        var losses = result["losses"]!
            .AsArray()
            .Select(loss => $"{loss!["severity"]} {loss["alert"]} {loss["harm"]}: {loss["cause"]}")
            .ToList();
        Assert.DoesNotContain("notPreviewed", output);
        Assert.All(losses, loss => Assert.StartsWith("atRisk ", loss));
        Assert.True(expected is null ? losses is [] : losses.Exists(loss => loss.Contains(expected, StringComparison.Ordinal)), output);
    }

    [Fact]
    public async Task Webhook_does_not_render_the_default_subject()
    {
        const string Subject = """{{ define "__subject" }}{{ .Status }}{{ end }}""";
        var routing =
            "route: {receiver: hook}\ntemplates: [/etc/alertmanager/*.tmpl]\n"
            + "receivers: [{name: hook, webhook_configs: [{url: 'http://hook.example'}]}]";
        (string Path, string? Text)[] files =
        [
            ("rules.yml", PreviewCheckout.RuleFile("alert: Page, expr: vector(1)")),
            ("alertmanager.yml", routing),
            ("subject.tmpl", Subject),
        ];
        await using var mock = await MockPrometheus.StartAsync();
        using var checkout = new PreviewCheckout($"http://127.0.0.1:{mock.Port}", files);
        checkout.Write("subject.tmpl", Subject.Replace(".Status", ".Typo"));

        var (_, output, _) = await checkout.RunAsync("--output=json");

        Assert.Empty(JsonNode.Parse(output)!["losses"]?.AsArray() ?? []);
    }
}
