namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> counts a rule only if a server loads it.</summary>
[Tier(Tier.Test)]
public sealed class RuleLoadingTests : IAsyncLifetime
{
    private const string Assumption = "assumes that a server loads";
    private const string Operator = "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main, namespace: shop}\n";
    private const string Stack =
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: stack}\n"
        + "spec:\n  chart: {spec: {chart: kube-prometheus-stack}}\n";

    private static readonly string Shop = PreviewCheckout.RuleFile("alert: Shop, expr: up == 0");
    private static readonly string Cart = PreviewCheckout.RuleFile("alert: Cart, expr: up == 1");

    private MockPrometheus _mock = null!;

    public async ValueTask InitializeAsync() => _mock = await MockPrometheus.StartAsync();

    public ValueTask DisposeAsync() => _mock.DisposeAsync();

    [Theory]
    [InlineData("../rules/shop.yml", "rules/cart.yml", "rule_files")]
    [InlineData("/etc/prometheus/rules/*.yml", "rules/cart.yaml", "rule_files")]
    [InlineData("../rules/*.yml", "rules/cart/cart.yml", "assumed")]
    [InlineData("../rules/*.yml", "rules/cart.yml", "loaded")]
    [InlineData("/etc/alerts/*.yml", "rules/cart.yml", "assumed")]
    [InlineData("../rules/*.yml", "thanos/cart.yml", "assumed")]
    public async Task New_rule_file_counts_only_if_rule_files_matches_it(string pattern, string path, string expected)
    {
        using var checkout = Create(
            ("server/prometheus.yml", $"rule_files: ['{pattern}']"),
            ("rules/shop.yml", Shop),
            ("thanos/global.yml", PreviewCheckout.RuleFile("alert: Global, expr: up"))
        );

        await AssertLoadingAsync(checkout.Write(path, Cart), expected);
    }

    [Theory]
    [InlineData("[./shop.yml:/rules/shop.yml]", "/rules/*.yml")]
    [InlineData("[./shop.yml:/rules/shop.yml, ./cart.yml:/rules/2.yml]", "/rules/shop.yml, /rules/2.yml")]
    public async Task File_that_a_mount_may_deliver_is_replayed_with_the_assumption(string volumes, string patterns)
    {
        using var checkout = Create(
            ("prometheus.yml", $"rule_files: [{patterns}]"),
            ("compose.yml", $"services: {{server: {{volumes: {volumes}}}}}"),
            ("shop.yml", Shop)
        );

        await AssertLoadingAsync(checkout.Write("cart.yml", Cart), "assumed");
    }

    [Fact]
    public async Task New_folder_with_the_name_of_a_mount_silences_no_alert()
    {
        Serve("/etc/rules/*.yml");
        using var checkout = Create(("prometheus.yml", "rule_files: [/etc/rules/*.yml]"), ("alerts/shop.yml", Shop));

        Assert.DoesNotContain("Shop", (await checkout.Write("thanos/rules/cart.yml", Cart).RunAsync()).Output);
    }

    [Fact]
    public async Task Removed_entry_silences_only_the_files_that_the_server_lists()
    {
        Serve("/etc/rules/*.yml");
        using var checkout = Create(
            ("prometheus.yml", "rule_files: [/etc/rules/*.yml]"),
            ("alerts/shop.yml", Shop),
            ("thanos/cart.yml", Cart)
        );

        var (_, output, _) = await checkout.Write("prometheus.yml", "rule_files: []").RunAsync();

        Assert.Contains("Shop can no longer fire", output);
        Assert.DoesNotContain("Cart", output);
    }

    [Theory, InlineData("/rules/shop.yml", "rule_files"), InlineData("/rules/*.yml", "assumed"), InlineData(null, "assumed")]
    public async Task Server_shows_its_rule_files_if_the_checkout_does_not(string? pattern, string expected)
    {
        Serve(pattern);
        using var checkout = Create(("shop.yml", Shop));

        await AssertLoadingAsync(checkout.Write("cart.yml", Cart), expected);
    }

    [Theory]
    [InlineData(Operator + "spec: {ruleSelector: {matchLabels: {release: stack}}}", "{}", "ruleSelector")]
    [InlineData(Operator + "spec: {ruleSelector: {matchLabels: {release: stack}}}", "{release: stack}", "loaded")]
    [InlineData(Operator + "spec: {}\n---\napiVersion: monitoring.coreos.com/v1\nkind: ThanosRuler", "{}", "assumed")]
    [InlineData(Stack, "{release: other}", "release: stack")]
    [InlineData(Stack, "{release: stack}", "loaded")]
    [InlineData(Stack + "  values: {prometheus: {prometheusSpec: {ruleSelector: {matchLabels: {a: b}}}}}", "{release: stack}", "a: b")]
    [InlineData(Stack + "  values: {prometheus: {prometheusSpec: {ruleSelectorNilUsesHelmValues: false}}}", "{}", "loaded")]
    [InlineData(Stack + "  valuesFrom: [{kind: Secret, name: values}]", "{}", "assumed")]
    [InlineData("", "{}", "assumed")]
    public async Task New_manifest_counts_only_if_a_server_selects_it(string server, string labels, string expected)
    {
        using var checkout = Create(("server.yaml", server));
        checkout.Write(
            "cart.yaml",
            $"apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {{name: cart, namespace: shop, labels: {labels}}}\n"
                + "spec: {groups: [{name: a, rules: [{alert: Cart, expr: up == 1}]}]}"
        );

        await AssertLoadingAsync(checkout, expected);
    }

    [Theory]
    [InlineData("rule_files: [shop.yml]", "rule_files: []", true)]
    [InlineData("rule_files: ['*.yml']", "rule_files: ['*.yaml']", true)]
    [InlineData("rule_files: [/rules/shop.yml]\nscrape_configs: []", "scrape_configs: []", true)]
    [InlineData("rule_files: [/rules/shop.yml]", "rule_files: []", false)]
    public async Task Alerts_of_a_file_that_leaves_rule_files_can_no_longer_fire(string before, string after, bool isInCheckout)
    {
        Serve("/rules/shop.yml");
        using var checkout = Create(("server.json", before), ("shop.yml", isInCheckout ? Shop : ""));

        var (code, output, _) = await checkout.Write("server.json", after).RunAsync();

        Assert.Matches("Shop can no longer fire: the rule file .*shop.yml is no longer selected", output);
        Assert.Equal(1, code);
    }

    [Theory]
    [InlineData("shop.yml, cart.yml", 1, "+ Cart")]
    [InlineData("'s*.yml'", 0, "No rule has changed")]
    [InlineData("/elsewhere/shop.yml", 1, "Not previewed: prometheus.yml")]
    public async Task Edit_of_rule_files_shows_its_effect(string patterns, int expectedCode, string expected)
    {
        Serve("/rules/shop.yml");
        using var checkout = Create(("prometheus.yml", "rule_files: [shop.yml]"), ("shop.yml", Shop), ("cart.yml", Cart));

        var (code, output, _) = await checkout.Write("prometheus.yml", $"rule_files: [{patterns}]").RunAsync();

        Assert.Contains(expected, output);
        Assert.Equal(expectedCode, code);
    }

    [Fact]
    public async Task Rule_that_the_server_lists_is_replayed_although_rule_files_lacks_it()
    {
        Serve("/rules/all.yml");
        using var checkout = Create(("prometheus.yml", "rule_files: [cart.yml]"), ("shop.yml", Shop), ("cart.yml", Cart));

        Assert.Equal(["Shop"], (await checkout.Write("shop.yml", Shop.Replace("== 0", "== 2")).ListRulesAsync()).Keys);
    }

    [Theory, InlineData("- {alert: Cart, expr: up}"), InlineData("groups: [{name: a, concurrency: 2, rules: [{alert: Cart, expr: up}]}]")]
    public async Task New_listed_file_is_validated_although_it_has_another_format(string text)
    {
        using var checkout = Create(("prometheus.yml", "rule_files: [rules/*.yml]"), ("rules/shop.yml", Shop));

        Assert.Equal(4, (await checkout.Write("rules/cart.yml", text).RunAsync()).Code);
    }

    [Theory]
    [InlineData("""label_replace(max(up), "service", "NAME", "", "")""")]
    [InlineData("""label_replace(up, "service", "NAME", "", "")""")]
    [InlineData("""label_replace(up, "service", "NAME", "job", ".*")""")]
    [InlineData("""label_replace(up{job="NAME"}, "service", "$1", "job", "(.+)")""")]
    public async Task Changed_recording_rule_affects_only_the_readers_of_its_series(string expression)
    {
        string Rules(int factor) =>
            PreviewCheckout.RuleFile(
                $"record: 'a:up', expr: '{factor} * {expression.Replace("NAME", "shop")}'",
                $"record: 'a:up', expr: '{expression.Replace("NAME", "mail")}'",
                """alert: Shop, expr: 'a:up{service="shop"} == 0'""",
                """alert: Mail, expr: 'a:up{service="mail"} == 0'"""
            );
        using var checkout = Create(("rules.yml", Rules(1)));

        Assert.Equal(["Shop"], (await checkout.Write("rules.yml", Rules(2)).ListRulesAsync()).Keys);
    }

    /// <param name="expected"><c>loaded</c>, <c>assumed</c>, or a part of the reason why no server loads the rule.</param>
    private static async Task AssertLoadingAsync(PreviewCheckout checkout, string expected)
    {
        var (code, output, _) = await checkout.RunAsync("--fail-on-warnings");

        var isReplayed = expected is "loaded" or "assumed";
        Assert.Matches(isReplayed ? @"\+ Cart" : $@"cart.ya?ml:\d.*warning: no server loads .*{expected}", output);
        Assert.Equal((isReplayed, expected == "assumed"), (output.Contains("+ Cart"), output.Contains(Assumption)));
        Assert.Equal(isReplayed ? 1 : 4, code);
    }

    private PreviewCheckout Create(params (string, string?)[] files) => new($"http://127.0.0.1:{_mock.Port}", files);

    /// <summary>Makes the server report one entry of <c>rule_files</c>, and the alert Shop.</summary>
    private void Serve(string? pattern)
    {
        var rules = new[]
        {
            new
            {
                type = "alerting",
                name = "Shop",
                query = "up == 0",
            },
        };
        var groups = new[]
        {
            new
            {
                name = "test",
                file = pattern?.Replace("*", "shop"),
                rules,
            },
        };
        var data = new { yaml = $"global:\n  scrape_interval: 1m\nrule_files:\n- {pattern}\n", groups };
        _mock.Intercept = context =>
            pattern is not null && $"{context.Request.Path}" is "/api/v1/status/config" or "/api/v1/rules"
                ? context.Response.WriteAsJsonAsync(new { data })
                : null;
    }
}
