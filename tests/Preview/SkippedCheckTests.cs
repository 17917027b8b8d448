namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> never counts a check that did not run as passed.</summary>
[Tier(Tier.Test)]
public sealed class SkippedCheckTests(ScrapedShop shop) : IClassFixture<ScrapedShop>
{
    private const string Routing = "route: {receiver: a, group_wait: 1m}\nreceivers: [{name: a}]";

    [Theory]
    [InlineData("alertmanager.yml", "1m", "2m", true)]
    [InlineData("alertmanager.yml", "1m", "2m", false)]
    [InlineData("rules.yml", "sum(", "max(", true)]
    public async Task Change_is_qualified_if_the_server_hides_its_rules(string path, string before, string after, bool hidesRules)
    {
        await using var mock = await MockPrometheus.StartAsync();
        mock.Intercept = context => hidesRules && context.Request.Path == "/api/v1/rules" ? Forbid(context) : null;
        var rules = PreviewCheckout.RuleFile("record: a:b, expr: sum(up)");
        using var checkout = new PreviewCheckout($"http://127.0.0.1:{mock.Port}", ("rules.yml", rules), ("alertmanager.yml", Routing));
        checkout.Write(path, (path == "rules.yml" ? rules : Routing).Replace(before, after));

        var (code, output, _) = await checkout.RunAsync("--fail-on-warnings");

        Assert.Equal((hidesRules ? 4 : 1, hidesRules), (code, output.Contains("does not list its rules", StringComparison.Ordinal)));
    }

    [Theory, InlineData("{cluster: a}", "{cluster: b}"), InlineData("{cluster: a}", "{}"), InlineData("{}", "{cluster: a}")]
    public async Task Changed_external_label_does_not_pass_without_the_routes(string before, string after)
    {
        const string Configuration = "global: {scrape_interval: 1s, evaluation_interval: 1s, external_labels: LABELS}\nrule_files: [a]";
        using var checkout = new PreviewCheckout((await shop.DescribeAsync()).Url, ("server.yml", Configuration.Replace("LABELS", before)));
        checkout.Write("server.yml", Configuration.Replace("LABELS", after));

        var (code, output, _) = await checkout.RunAsync("--history", "10m", "--end", $"{TimeProvider.System.GetUtcNow():O}");

        Assert.Matches("external labels.*Set --alertmanager-url", output);
        Assert.Equal(1, code);
    }

    [Theory, InlineData("--base=main", 2), InlineData("--validate-only", 1)]
    public async Task New_monitor_does_not_pass_without_the_server(string flag, int expected)
    {
        await using var mock = await MockPrometheus.StartAsync();
        mock.IsDown = true;
        using var checkout = new PreviewCheckout($"http://127.0.0.1:{mock.Port}", ("alertmanager.yml", Routing));

        var (code, output, _) = await checkout.Write("monitor.yaml", EnvironmentPreviewTests.Monitor).RunAsync(flag);

        Assert.Contains("Not previewed: monitor.yaml: the effect on alerts is unknown", output);
        Assert.Equal(expected, code);
    }

    private static Task Forbid(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return Task.CompletedTask;
    }
}
