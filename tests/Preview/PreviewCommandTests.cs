namespace GitOpsOperator.Preview.Tests;

[Tier(Tier.Test)]
public sealed class PreviewCommandTests : IAsyncLifetime
{
    private const string Down = "alert: Down, expr: up == 0, labels: {namespace: team-a, severity: critical}";
    private const string Routing = """
        route: {receiver: nobody, routes: [{receiver: pager, match: {severity: critical}}]}
        receivers: [{name: nobody}, {name: pager, webhook_configs: [{url: 'http://pager.example/'}]}]
        """;

    private MockPrometheus _mock = null!;
    private PreviewCheckout _checkout = null!;

    public async ValueTask InitializeAsync()
    {
        _mock = await MockPrometheus.StartAsync();
        _mock.Counts["up == 1"] = 2;
        _checkout = new(
            $"http://127.0.0.1:{_mock.Port}/prefix",
            ("rules.yaml", PreviewCheckout.RuleFile(Down)),
            ("alertmanager.yml", Routing)
        );
    }

    public ValueTask DisposeAsync()
    {
        _checkout.Dispose();
        return _mock.DisposeAsync();
    }

    [Fact]
    public async Task Reformatting_and_later_commits_on_the_base_are_not_changes()
    {
        var git = _checkout.Git;
        git.Git(git.Work, "checkout", "--quiet", "main");
        git.Commit("Later", ("more.yaml", PreviewCheckout.RuleFile("alert: Later, expr: up")));
        git.Git(git.Work, "checkout", "--quiet", "change");
        _checkout.Write("rules.yaml", PreviewManifests.Rules(Down.Replace(" == ", "==", StringComparison.Ordinal)));
        var files = ListFiles();

        Assert.Equal((0, "No rule has changed.\n", ""), await _checkout.RunAsync());
        Assert.Equal(files, ListFiles());

        List<(string, DateTime)> ListFiles() =>
            [
                .. Directory
                    .GetFileSystemEntries(git.Work, "*", SearchOption.AllDirectories)
                    .Order()
                    .Select(path => (path, File.GetLastWriteTimeUtc(path))),
            ];
    }

    [
        Theory,
        InlineData("expr: sum(up"),
        InlineData("expr: up, fro: 5m"),
        InlineData("expr: up, for: soon"),
        InlineData("expr: ["),
        InlineData("expr: 'rat(up[5m])'")
    ]
    public async Task Invalid_rule_exits_with_4_and_its_line(string fields)
    {
        var (code, output, _) = await _checkout.Write("rules.yaml", PreviewCheckout.RuleFile($"alert: A, {fields}")).RunAsync();

        Assert.Equal(4, code);
        Assert.StartsWith("rules.yaml:4:", output, StringComparison.Ordinal);
    }

    [Theory, InlineData(200, 1), InlineData(401, 2), InlineData(302, 2), InlineData(503, 2)]
    public async Task Requests_have_the_credentials_but_the_comment_has_neither_them_nor_label_values(int status, int expected)
    {
        _mock.Status = () => status;
        ChangeRule().Write("token", "s3cret\n");

        var (code, output, errors) = await _checkout.RunAsync(
            "--output=markdown",
            $"--prometheus-token-file={_checkout.Git.Work}/token",
            "--prometheus-header=X-Scope-OrgID: shop"
        );

        Assert.Equal(expected, code);
        Assert.Contains(status == 200 ? "2 times" : "| unknown | unknown |", output, StringComparison.Ordinal);
        Assert.DoesNotMatch($"s3cret|{MockPrometheus.LabelValue}", output + errors);
        Assert.All(_mock.Requests, request =>
            Assert.Matches("^GET /prefix/api/v1/(status/config|rules.*|.*partial_response=false.*) Bearer s3cret shop$", request)
        );
    }

    [Fact]
    public async Task Password_in_the_URL_is_sent_but_not_printed()
    {
        await ChangeRule().RunAsync("--prometheus-url", $"http://user:s3cret@127.0.0.1:{_mock.Port}");
        var (code, output, errors) = await _checkout.RunAsync(
            "--output=json",
            "--prometheus-url",
            $"http://user:s3cret@127.0.0.1:{LoopbackPorts.Free()}"
        );

        Assert.Contains("Basic dXNlcjpzM2NyZXQ=", _mock.Requests.First(), StringComparison.Ordinal);
        Assert.Equal(2, code);
        Assert.Contains("\"firings\": null", output, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", output + errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_tools_leave_only_their_own_results_unknown()
    {
        var (code, output, _) = await ChangeRule().RunAsync("--promtool", "missing", "--amtool", "missing");

        Assert.Equal(1, code);
        Assert.Matches("(?s)2 times.*receivers: pager.*promtool is not installed. Install", output);
    }

    [Fact]
    public async Task Kustomize_patch_changes_the_rule_of_its_base()
    {
        _checkout.Git.Commit("Overlay", ("rules.yaml", PreviewManifests.Rules(Down)), ("kustomization.yaml", "resources: [rules.yaml]"));
        _checkout.Write(
            "kustomization.yaml",
            "resources: [rules.yaml]\npatches:\n- target: {kind: PrometheusRule}\n"
                + """  patch: '[{"op": "replace", "path": "/spec/groups/0/rules/0/expr", "value": "up == 1"}]'"""
        );

        Assert.Equal(2, (int?)(await _checkout.ListRulesAsync("--base", "HEAD"))["Down"]["firings"]);
    }

    [Theory]
    [InlineData("", $"extraRules: [{{{Down}}}]")]
    [InlineData($"extraRules: [{{{Down}}}]", "")]
    [InlineData("", "alerting: {alert_relabel_configs: [{action: drop}]}")]
    [InlineData("", "config: {route: {receiver: a}, receivers: [{name: a}]}")]
    public async Task Change_that_cannot_be_previewed_is_not_reported_as_no_change(string before, string after)
    {
        _checkout.Git.Commit("Before", ("values.yaml", before));

        var (code, output, _) = await _checkout.Write("values.yaml", after).RunAsync("--base=HEAD");

        Assert.Equal(1, code);
        Assert.Matches("(?s)values.yaml.*Some changes were not previewed", output);
    }

    [Fact]
    public async Task Changed_routes_list_the_alerts_whose_receivers_change()
    {
        await using var alertmanager = await PreviewCheckout.ServeRoutesAsync(Routing);
        var url = $"--alertmanager-url=http://127.0.0.1:{alertmanager.Port}";

        var added = await _checkout.Write("team.yaml", PreviewManifests.Routes("receiver: chat")).RunAsync(url);
        var typo = await _checkout
            .Write("team.yaml", "")
            .Write("alertmanager.yml", Routing.Replace("critical", "critcal", StringComparison.Ordinal))
            .RunAsync(url);

        Assert.Contains(
            "receivers before: pager\n      receivers after: team-a/orders/chat, pager\n",
            added.Output,
            StringComparison.Ordinal
        );
        Assert.Contains("! Down would no longer notify any receiver: the routes change.", typo.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pager, match_re: {job: api}", 404, 2)]
    [InlineData("nobody", 404, 1)]
    [InlineData("undefined", 200, 4)]
    public async Task Routing_change_fails_if_it_is_invalid_or_needs_a_query_that_fails(string receiver, int status, int expected)
    {
        _mock.Status = () => status;
        _checkout.Write("alertmanager.yml", Routing.Replace("receiver: pager", $"receiver: {receiver}", StringComparison.Ordinal));

        Assert.Equal(expected, (await _checkout.RunAsync()).Code);
    }

    [
        Theory,
        InlineData("--base", "nope"),
        InlineData("--history", "soon"),
        InlineData("--prometheus-url", "host:9090"),
        InlineData("--prometheus-ca-file", "missing")
    ]
    public async Task Invalid_flag_exits_with_2_and_one_line(string flag, string value)
    {
        var (code, _, errors) = await _checkout.RunAsync(flag, value);

        Assert.Equal(2, code);
        Assert.Contains(flag[2..], Assert.Single(errors.Trim().Split('\n')), StringComparison.Ordinal);
    }

    private PreviewCheckout ChangeRule() => _checkout.Write("rules.yaml", PreviewCheckout.RuleFile(Down.Replace('0', '1')));
}
