using System.Net;
using System.Net.Sockets;

namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> fails if a change makes promtool or amtool reject a file.</summary>
[Tier(Tier.Test)]
public sealed class ToolValidationTests
{
    private const string Server = """
        global:
          scrape_interval: 30s
        rule_files: [rules.yml]
        scrape_configs:
        - job_name: shop
          file_sd_configs: [{files: [hosts/*.json]}]
        - job_name: mail
          static_configs: [{targets: ['mail:80']}]

        """;

    private const string Routing = "route: {receiver: a}\ntemplates: [/etc/*.tmpl]\nreceivers:\n- name: a\n";

    private static readonly Dictionary<string, string> Files = new()
    {
        ["prometheus.yml"] = Server,
        ["templated.yml"] = Server.Replace("30s", "${INTERVAL}").Replace("'mail:80'", "${MAIL}"),
        ["map.yaml"] =
            $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata:\n  server.yml: |\n    {Server.Replace("\n", "\n    ")}",
        ["jobs.yml"] = "---\n- job_name: a\n  static_configs: []\n",
        ["agent.yml"] = "remote_write:\n- url: http://store\n",
        ["newer.yml"] = "scrape_configs:\n- job_name: a\n  of_tomorrow: 1\n",
        ["hosts/a.json"] = "[\n{\"targets\": [\"a:80\"]}\n]\n",
        ["rules.yml"] = PreviewCheckout.RuleFile("alert: Down, expr: up == 0"),
        ["other/metricsql.yml"] = PreviewCheckout.RuleFile("alert: A, expr: up default 0", "alert: B, expr: up > 1"),
        ["alertmanager.yml"] = Routing,
        ["chat.tmpl"] = "{{ define \"a\" }}\n{{ .CommonLabels.job | toUpper }}\n{{ end }}\n",
        ["web/page.tmpl"] = "{{ define \"page\" }}{{ .Title }}{{ end }}",
        ["vmagent/jobs.yml"] = Server,
    };

    [Theory]
    [InlineData("prometheus.yml", "static_configs", "static_config", "8:.*static_config not found")]
    [InlineData("prometheus.yml", "scrape_configs", "scrape_config", "4:.*scrape_config not found")]
    [InlineData("prometheus.yml", "name: mail", "name: mail\n  relabel_configs: *common", "8:.*unknown anchor")]
    [InlineData("prometheus.yml", "name: mail", "name: shop", "7:.*multiple scrape configs")]
    [InlineData("prometheus.yml", "name: mail", "name: mail\n  relabel_configs: [{action: replace}]", "8:.*target_label")]
    [InlineData("prometheus.yml", "30s", "30x", "2:.*30x")]
    [InlineData("prometheus.yml", "mail:80", "http://a:s3cret@mail/", "8:.*not a valid hostname")]
    [InlineData("prometheus.yml", "[rules.yml]", "[rules.yml, rules.yaml]", "3:.*rules.yaml does not exist")]
    [InlineData("prometheus.yml", "name: mail", "name: mail\n  series_limit: 1", "8:.*series_limit not found")]
    [InlineData("prometheus.yml", "name: mail", "name: mail\n  pipeline_stages: []", "8:.*pipeline_stages not found")]
    [InlineData("new.yml", "static_configs:", "# {{ end }} __path__\n  static_config:", "9:.*static_config not found")]
    [InlineData("templated.yml", "static_configs", "static_config", "8:.*static_config not found")]
    [InlineData("map.yaml", "static_configs", "static_config", "13:.*static_config not found")]
    [InlineData("jobs.yml", "static_configs", "static_config", "3:.*static_config not found")]
    [InlineData("agent.yml", "url", "uri", "2:.*uri not found")]
    [InlineData("hosts/a.json", "]}", "]},", ".*invalid character")]
    [InlineData("chat.tmpl", "toUpper", "upper", "2:.*\"upper\" not defined")]
    public async Task Rejected_file_exits_with_4_and_its_line(string path, string correct, string mistake, string expected)
    {
        var (code, output) = await ValidateAsync(path, Files.GetValueOrDefault(path, Server).Replace(correct, mistake));

        Assert.Matches($"(?m)^{path}:{expected}", output);
        Assert.DoesNotContain("s3cret", output);
        Assert.Equal(4, code);
    }

    [Theory]
    [InlineData("prometheus.yml", Server + "  basic_auth: {username: a, password_file: /none}\n  tls_config: {ca_file: /none}")]
    [InlineData("prometheus.yml", Server + "  scrape_interval: ${SECONDS}s\n  scheme: '$SCHEME'\n  sample_limit: {{ limit }}\n${JOBS}")]
    [InlineData("new.yml", Server + "  kubernetes_sd_configs: [{role: __ROLE__}]")]
    [InlineData("prometheus.yml", Server + "  scrape_interval: ${SLOW}\n  scrape_timeout: 50s")]
    [InlineData("hosts/web.yml", "- targets: ['https://example.com']")]
    [InlineData("new.yml", "clients: [{url: 'http://loki'}]\nscrape_configs: [{job_name: a, journal: {}}]")]
    [InlineData("new.yml", "rule_files: [rules.yml]\ntests: [")]
    [InlineData("jobs.yml", "- {job_name: a, scrape_timeout: 5m, static_configs: []}")]
    [InlineData("newer.yml", "scrape_configs:\n- job_name: b\n  of_tomorrow: 1\n  of_next_year: 1")]
    [InlineData("other/new.yml", "groups: [{name: a, type: graphite, rules: [{alert: A, expr: 'sumSeries(a.*)'}]}]")]
    [InlineData("other/metricsql.yml", "groups: [{name: test, rules: [{alert: A, expr: up default 0}, {alert: B, expr: up > 2}]}]")]
    [InlineData("alertmanager.yml", Routing + "  webhook_configs:\n  - url: ${URL}\n    send_resolved: ${RESOLVED}")]
    public async Task Credential_files_placeholders_and_other_products_do_not_fail(string path, string text)
    {
        var (code, output) = await ValidateAsync(path, text);

        Assert.True(code is 0 or 1, output);
    }

    [Theory]
    [InlineData("new.yml", Server + "  stream_parse: true")]
    [InlineData("vmagent/jobs.yml", Server + "  metric_relabel_configs: [{action: drop_metrics, regex: a}]")]
    [InlineData("prometheus.yml", Server + "{{ range .Jobs }}\n- {{ . }}: [\n{{ end }}")]
    [InlineData("web/page.tmpl", "{{ define \"page\" }}{{ asset \"a.css\" }}{{ end }}")]
    public async Task Rejected_file_that_may_be_for_another_program_is_reported_as_not_validated(string path, string text)
    {
        var (code, output) = await ValidateAsync(path, text);

        Assert.Matches($"Not previewed: {path}.*was not validated", output);
        Assert.Equal(1, code);
    }

    [Fact]
    public async Task Ignored_configuration_is_not_validated() =>
        Assert.InRange((await ValidateAsync("prometheus.yml", $"{Server}  series_limit: 1", "--ignore-path=prometheus.yml")).Code, 0, 1);

    [Fact]
    public async Task Broken_email_template_exits_with_4()
    {
        using var checkout = new PreviewCheckout("http://127.0.0.1:1", ("alertmanager.yml", Routing.Replace(".tmpl", ".html")));

        Assert.Equal(
            4,
            (await checkout.Write("mail.html", Files["chat.tmpl"].Replace("toUpper", "upper")).RunAsync("--validate-only")).Code
        );
    }

    /// <summary>promtool queries the metadata service of EC2 for a missing region. The script connects to a local port instead.</summary>
    [Fact]
    public async Task Tool_cannot_connect_and_its_missing_region_does_not_fail()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var connect = $"(: <>/dev/tcp/{$"{server.LocalEndpoint}".Replace(':', '/')}) 2>/dev/null";
        var script = $"#!/bin/bash\n{connect}\ngrep -qs ec2_sd -- \"$@\" || exit 0\necho EC2 SD configuration requires a region\nexit 1";
        using var checkout = new PreviewCheckout("http://127.0.0.1:1", ("prometheus.yml", Server), ("rules.yml", Files["rules.yml"]));
        var program = checkout.Git.Folder("promtool");
        await File.WriteAllTextAsync(program, script, TestContext.Current.CancellationToken);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        checkout.Write("prometheus.yml", $"{Server}  ec2_sd_configs: [{{port: 9100}}]");
        var (code, output, _) = await checkout.RunAsync("--validate-only", "--promtool", program);

        Assert.Equal((false, 1), (server.Pending(), code));
        Assert.Contains("promtool cannot decide", output);
    }

    [Fact]
    public async Task Template_does_not_pass_without_amtool() =>
        Assert.Equal(2, (await ValidateAsync("chat.tmpl", $"{Files["chat.tmpl"]} ", "--amtool", "missing")).Code);

    [Fact]
    public async Task Configuration_does_not_pass_without_promtool() =>
        Assert.Equal(2, (await ValidateAsync("prometheus.yml", $"{Server}# comment", "--promtool", "missing")).Code);

    private static async Task<(int Code, string Output)> ValidateAsync(string path, string text, params string[] flags)
    {
        using var checkout = new PreviewCheckout("http://127.0.0.1:1", [.. Files.Select(file => (file.Key, (string?)file.Value))]);
        var (code, output, errors) = await checkout.Write(path, text).RunAsync(["--validate-only", .. flags]);
        return (code, output + errors);
    }
}
