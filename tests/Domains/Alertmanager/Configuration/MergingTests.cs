using System.Net;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Configuration;

/// <summary>Verifies that AlertmanagerConfigs are merged into one configuration by the same rules as in prometheus-operator.</summary>
public sealed class MergingTests
{
    private const string Everywhere = "alertmanagerConfigSelector: {}\nalertmanagerConfigNamespaceSelector: {}";

    private const string Spec = """
        route:
          receiver: web
          routes:
          - {receiver: web, matchers: [{name: severity, value: page}]}
        receivers: [{name: web}]
        """;

    private const string Hook = """
        route: {receiver: web}
        receivers: [{name: web, webhookConfigs: [{urlSecret: {name: hook, key: url}}]}]
        """;

    private const string WithCa = """
        route: {receiver: web}
        receivers:
        - name: web
          webhookConfigs: [{url: "https://example.org", httpConfig: {tlsConfig: {ca: {secret: {name: ca, key: ca.crt}}}}}]
        """;

    [Fact]
    public async Task Routes_are_sorted_by_name_and_precede_base_routes_with_namespace_and_continue()
    {
        // Routes are sorted by the string NAMESPACE/NAME, in which a hyphen sorts before a slash.
        var text = await TextAsync(Desired(Everywhere, Config("pay", "b", Spec), Config("pay-more", "a", Spec)));

        Assert.Equal(
            """
            route:
              receiver: web
              routes:
              - receiver: pay-more/a/web
                routes:
                - receiver: pay-more/a/web
                  matchers:
                  - severity="page"
                matchers:
                - namespace="pay-more"
                continue: true
              - receiver: pay/b/web
                routes:
                - receiver: pay/b/web
                  matchers:
                  - severity="page"
                matchers:
                - namespace="pay"
                continue: true
              - receiver: web
                matchers:
                - severity="page"
            receivers:
            - name: web
            - name: pay-more/a/web
            - name: pay/b/web

            """,
            text
        );
    }

    [Theory]
    [InlineData("OnNamespace", true, true)]
    [InlineData("OnNamespaceExceptForAlertmanagerNamespace", false, true)]
    [InlineData("None", false, false)]
    public async Task Matcher_strategy_controls_which_routes_get_a_namespace_matcher(string strategy, bool ownIsKept, bool othersAreKept)
    {
        var spec = $"{Everywhere}\nalertmanagerConfigMatcherStrategy: {{type: {strategy}}}";
        var text = await TextAsync(Desired(spec, Config("monitoring", "a", Spec), Config("pay", "a", Spec)));

        Assert.Equal(ownIsKept, text.Contains("namespace=\"monitoring\"", StringComparison.Ordinal));
        Assert.Equal(othersAreKept, text.Contains("namespace=\"pay\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Inhibit_rules_match_the_namespace_on_source_and_target_even_without_a_route()
    {
        const string inhibit = """
            inhibitRules:
            - sourceMatch: [{name: alertname, value: Down}]
              targetMatch: [{name: alertname, value: "Slow.*", regex: true}]
              equal: [node]
            receivers: [{name: unused}]
            """;
        var text = await TextAsync(Desired(Everywhere, Config("pay", "a", inhibit)));

        Assert.EndsWith(
            """
            inhibit_rules:
            - source_matchers:
              - alertname="Down"
              - namespace="pay"
              target_matchers:
              - alertname=~"Slow.*"
              - namespace="pay"
              equal:
              - node

            """,
            text,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("unused", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Time_intervals_render_identically_from_v1alpha1_and_v1beta1()
    {
        const string intervals = """
            - name: nights
              timeIntervals:
              - times: [{startTime: "22:00", endTime: "24:00"}]
                weekdays: ["Monday:Friday"]
                daysOfMonth: [{start: 1, end: 5}]
                months: ["January:3"]
            """;
        var route = "route: {receiver: web, muteTimeIntervals: [nights]}\nreceivers: [{name: web}]\n";
        var older = await TextAsync(Desired(Everywhere, Config("pay", "a", $"{route}muteTimeIntervals:\n{intervals}")));
        var newer = await TextAsync(Desired(Everywhere, Config("pay", "a", $"{route}timeIntervals:\n{intervals}", "v1beta1")));

        Assert.Equal(older, newer);
        Assert.EndsWith(
            """
            mute_time_intervals:
            - name: pay/a/nights
              time_intervals:
              - times:
                - start_time: "22:00"
                  end_time: "24:00"
                weekdays:
                - monday:friday
                months:
                - january:3
                days_of_month:
                - "1:5"

            """,
            older,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Base_Secret_is_passed_through_verbatim_without_a_config_selector()
    {
        const string written = "# by hand\nroute: {receiver: x}\nreceivers: [ {name: x} ]\n";
        var rendered = await RenderAsync(Desired("replicas: 1", Config("monitoring", "a", Spec)), written);

        Assert.EndsWith(written, rendered.Files!.Text, StringComparison.Ordinal);
        Assert.False(Assert.Single(rendered.Selection).IsIncluded);
    }

    [Fact]
    public async Task Missing_base_Secret_falls_back_to_a_null_receiver_unless_configSecret_names_it()
    {
        var rendered = await RenderAsync(Desired("replicas: 1"), text: null);
        Assert.Contains("receiver: \"null\"", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.Contains("sent only to receivers", Assert.Single(rendered.Notes), StringComparison.Ordinal);

        var ordinary = await RenderAsync(Desired("alertmanagerConfigSelector: {}", Config("monitoring", "a", Spec)), text: null);
        Assert.DoesNotContain(ordinary.Notes, note => note.Contains("sent only to receivers", StringComparison.Ordinal));

        var routeless = await RenderAsync(
            Desired("alertmanagerConfigSelector: {}", Config("monitoring", "a", "inhibitRules: []")),
            text: null
        );
        Assert.Contains(routeless.Notes, note => note.Contains("sent only to receivers", StringComparison.Ordinal));

        var named = await RenderAsync(Desired("configSecret: missing"));
        Assert.Null(named.Files);
        Assert.Equal("spec.configSecret: Secret monitoring/missing is missing", named.Refusal);
    }

    [Fact]
    public async Task Config_with_a_missing_Secret_is_skipped_without_affecting_others()
    {
        const string needs = """
            route: {receiver: web}
            receivers: [{name: web, webhookConfigs: [{urlSecret: {name: missing, key: url}}]}]
            """;
        var rendered = await RenderAsync(Desired(Everywhere, Config("pay", "bad", needs), Config("pay", "good", Spec)));

        Assert.Contains("pay/good/web", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("pay/bad/web", rendered.Files.Text, StringComparison.Ordinal);
        Assert.Equal(
            "clusters/main.yaml:8: AlertmanagerConfig pay/bad is skipped: cannot find Secret pay/missing, key url",
            Assert.Single(rendered.Notes)
        );
    }

    /// <summary>A user may replace a Secret by deleting and recreating it.</summary>
    [Fact]
    public async Task Config_with_a_deleted_Secret_stays_active_for_a_grace_period()
    {
        var time = new FakeTimeProvider();
        var objects = new Objects();
        using var amtool = new AmtoolCheck("/there/is/none");
        var assembly = new ConfigurationAssembly(amtool, objects, time);
        var desired = Desired(Everywhere, Config("pay", "a", Hook), Config("shop", "a", Hook));
        ConfigurationFiles? active = null;
        active = await RenderAsync(desired);

        objects.Missing = new(IsSecret: true, "pay", "hook");
        var changed = Desired(Everywhere, Config("pay", "a", Hook), Config("shop", "a", Hook), Config("shop", "b", Spec));
        for (var minute = 0; minute <= 5; minute++)
        {
            var rendered = await RenderAsync(changed);
            Assert.Contains("https://pay.example/hook", rendered.Text, StringComparison.Ordinal);
            Assert.Contains("shop/b/web", rendered.Text, StringComparison.Ordinal);
            time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.DoesNotContain("pay/a/web", (await RenderAsync(changed)).Text, StringComparison.Ordinal);
        objects.Missing = null;
        Assert.Equal(active, await RenderAsync(desired));

        // The grace period restarts if the Secret is restored and then deleted again.
        objects.Missing = new(IsSecret: true, "pay", "hook");
        Assert.Equal(active, await RenderAsync(desired));

        async Task<ConfigurationFiles> RenderAsync(AlertmanagerDesired target)
        {
            var live = new AlertmanagerLive { Cluster = target.Cluster, Confirmed = active };
            var rendered = await assembly.RenderAsync(target.Manifest, live, TestContext.Current.CancellationToken);
            return Assert.IsType<ConfigurationFiles>(rendered.Files);
        }
    }

    [Theory]
    [InlineData(HttpStatusCode.Forbidden)]
    [InlineData(HttpStatusCode.InternalServerError)]
    public async Task Config_with_an_unreadable_Secret_stays_active_indefinitely(HttpStatusCode response)
    {
        var time = new FakeTimeProvider();
        var objects = new Objects();
        using var amtool = new AmtoolCheck("/there/is/none");
        var assembly = new ConfigurationAssembly(amtool, objects, time);
        var desired = Desired(Everywhere, Config("pay", "a", Hook), Config("shop", "a", Spec));
        var live = new AlertmanagerLive { Cluster = desired.Cluster };
        var before = await assembly.RenderAsync(desired.Manifest, live, TestContext.Current.CancellationToken);

        objects.Response = response;
        foreach (var days in new[] { 0, 1, 1 })
        {
            time.Advance(TimeSpan.FromDays(days));
            var rendered = await assembly.RenderAsync(
                desired.Manifest,
                live with
                {
                    Confirmed = before.Files,
                },
                TestContext.Current.CancellationToken
            );

            Assert.Equal(before.Files, rendered.Files);
            Assert.Equal(before.Files!.Sources, rendered.Files!.Sources);
            Assert.StartsWith(
                $"clusters/main.yaml:8: AlertmanagerConfig pay/a keeps its last known good version: {CannotRead("pay/hook")}",
                Assert.Single(rendered.Notes),
                StringComparison.Ordinal
            );
        }

        // A resource that was never active is skipped. An unreadable base Secret is not treated as a missing Secret.
        var first = await assembly.RenderAsync(desired.Manifest, live, TestContext.Current.CancellationToken);
        Assert.Contains($"pay/a is skipped: {CannotRead("pay/hook")}", Assert.Single(first.Notes), StringComparison.Ordinal);
        objects.IsBaseRefused = true;
        var refused = await assembly.RenderAsync(desired.Manifest, live, TestContext.Current.CancellationToken);
        Assert.StartsWith(CannotRead("monitoring/alertmanager-main"), refused.Refusal, StringComparison.Ordinal);

        string CannotRead(string secret) =>
            response == HttpStatusCode.Forbidden
                ? $"cannot read Secret {secret}: the operator needs permission to get"
                : $"Kubernetes refused to read Secret {secret}: {(int)response}";
    }

    [Fact]
    public async Task CA_shared_by_several_namespaces_is_stored_once()
    {
        string[] teams = ["a", "b", "c"];
        var secrets = teams.ToDictionary(team => team, _ => new string('c', 600 << 10));
        var rendered = await RenderWithCaAsync(Desired(Everywhere, [.. teams.Select(team => Config(team, "hooks", WithCa))]), secrets);

        Assert.Empty(rendered.Notes);
        var name = Assert.Single(rendered.Files!.OtherFiles).Key;
        Assert.Equal(3, rendered.Files.Text.Split($"ca_file: /etc/alertmanager/config/{name}\n").Length - 1);
    }

    /// <summary>A Secret is limited to 1 MiB.</summary>
    [Fact]
    public async Task Config_whose_certificates_exceed_the_Secret_size_limit_is_skipped_alone()
    {
        var desired = Desired(
            Everywhere,
            Config("a", "hooks", WithCa),
            Config("big", "hooks", WithCa),
            Config("big", "more", WithCa),
            Config("c", "hooks", WithCa)
        );
        var secrets = new Dictionary<string, string>
        {
            ["a"] = new('a', 100 << 10),
            ["big"] = new('b', 900 << 10),
            ["c"] = new('c', 200 << 10),
        };
        var rendered = await RenderWithCaAsync(desired, secrets);

        Assert.Equal([true, false, false, true], rendered.Selection.Select(config => config.IsIncluded));
        Assert.Equal([secrets["a"], secrets["c"]], rendered.Files!.OtherFiles.Values);
        Assert.Contains(
            "clusters/main.yaml:17: AlertmanagerConfig big/hooks is skipped: adding this resource would push the configuration "
                + "and its files over the Secret size limit of 1000 KiB",
            rendered.Notes
        );
    }

    [Fact]
    public async Task Active_config_is_not_displaced_when_other_configs_exceed_the_size_limit()
    {
        var before = Desired(Everywhere, Config("a", "hooks", WithCa), Config("big", "hooks", WithCa));
        var secrets = new Dictionary<string, string> { ["a"] = new('a', 100 << 10), ["big"] = new('b', 700 << 10) };
        var active = (await RenderWithCaAsync(before, secrets)).Files!;

        // One CA has grown and another CA is new. Both are smaller than the large CA that is already active.
        secrets["a"] = new('A', 400 << 10);
        secrets["new"] = new('n', 350 << 10);
        var rendered = await RenderWithCaAsync(
            Desired(Everywhere, Config("a", "hooks", WithCa), Config("big", "hooks", WithCa), Config("new", "hooks", WithCa)),
            secrets,
            active
        );

        Assert.Equal(active, rendered.Files);
        Assert.Equal([true, true, false], rendered.Selection.Select(config => config.IsIncluded));
        Assert.Contains(rendered.Notes, note =>
            note.Contains("a/hooks keeps its last known good version", StringComparison.Ordinal)
            && note.Contains("size limit", StringComparison.Ordinal)
        );
    }

    /// <summary>If the release supports no integration of a receiver, alerts routed to that receiver would be silently dropped.</summary>
    [Fact]
    public async Task Receiver_without_a_supported_integration_gets_no_alerts()
    {
        const string receivers = """
            receivers:
            - {name: web, webhookConfigs: [{url: "https://example.org"}]}
            - {name: teams, msteamsv2Configs: [{webhookURL: {name: s, key: url}}]}
            """;
        var rendered = await RenderAsync(
            Desired(
                $"{Everywhere}\nversion: v0.27.0",
                Config("pay", "all", $"route: {{receiver: teams}}\n{receivers}"),
                Config("pay", "below", $"route: {{receiver: teams, routes: [{{receiver: web}}]}}\n{receivers}"),
                Config("pay", "some", $"route: {{receiver: web, routes: [{{receiver: teams}}, {{receiver: web}}]}}\n{receivers}")
            )
        );

        Assert.DoesNotContain("pay/all/", rendered.Files!.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("receiver: pay/some/teams", rendered.Files.Text, StringComparison.Ordinal);
        Assert.Equal(2, rendered.Files.Text.Split("receiver: pay/some/web").Length - 1);

        // The child route still works. Alerts that do not match the child route are sent to the base configuration's receiver.
        Assert.DoesNotContain("receiver: pay/below/teams", rendered.Files.Text, StringComparison.Ordinal);
        Assert.Contains("receiver: pay/below/web", rendered.Files.Text, StringComparison.Ordinal);
        Assert.Contains(rendered.Notes, note => note.Contains("pay/all is skipped: receiver teams", StringComparison.Ordinal));
        Assert.Contains(rendered.Notes, note => note.Contains("receiver teams has no supported integrations", StringComparison.Ordinal));

        var above = await RenderAsync(
            Desired(
                "version: v0.27.0\nalertmanagerConfiguration: {name: base}",
                Config("monitoring", "base", $"route: {{receiver: teams}}\n{receivers}")
            )
        );
        Assert.Contains("receiver teams cannot send", above.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Global_AlertmanagerConfig_becomes_the_base_and_supplies_global_settings()
    {
        const string above = """
            alertmanagerConfigSelector: {}
            alertmanagerConfiguration: {name: a, global: {resolveTimeout: 5m, opsGenieApiKey: {name: s, key: text}, smtp: $SMTP}}
            """;
        const string smtp = "{from: me@example.org, smartHost: {host: mail, port: \"25\"}}";
        var text = await TextAsync(
            Desired(
                above.Replace("$SMTP", smtp, StringComparison.Ordinal),
                Config("monitoring", "a", Spec),
                Config("monitoring", "b", Spec)
            )
        );

        Assert.StartsWith(
            """
            global:
              opsgenie_api_key: hidden
              resolve_timeout: 5m
              smtp_from: me@example.org
              smtp_smarthost: mail:25
            route:
              receiver: monitoring/a/web
              routes:
              - receiver: monitoring/b/web
            """,
            text,
            StringComparison.Ordinal
        );
    }

    /// <param name="authorities">The content of the Secret <c>ca</c> in each namespace.</param>
    private static async Task<RenderedConfiguration> RenderWithCaAsync(
        AlertmanagerDesired desired,
        IReadOnlyDictionary<string, string> authorities,
        ConfigurationFiles? active = null
    )
    {
        using var amtool = new AmtoolCheck("/there/is/none");
        return await new ConfigurationAssembly(amtool, new Objects { Authorities = authorities }, new FakeTimeProvider()).RenderAsync(
            desired.Manifest,
            new() { Cluster = desired.Cluster, Confirmed = active },
            TestContext.Current.CancellationToken
        );
    }

    /// <summary>Simulates a cluster in which every namespace has a Secret named <c>hook</c>, unless the test removes that Secret.</summary>
    private sealed class Objects : IReferencedObjects
    {
        public ReferencedObject? Missing { get; set; }

        /// <summary>The HTTP error that reading a receiver's Secret fails with, or null if reads succeed.</summary>
        public HttpStatusCode? Response { get; set; }

        public bool IsBaseRefused { get; set; }

        public IReadOnlyDictionary<string, string>? Authorities { get; init; }

        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
        {
            var isBase = reference.Name == "alertmanager-main";
            if (Response is { } response && (!isBase || IsBaseRefused))
            {
                throw new KubernetesCallException($"read {reference}", new("refused") { Response = new(new(response), "") });
            }

            return Task.FromResult<IReadOnlyDictionary<string, string>?>(
                reference == Missing ? null
                : isBase ? new Dictionary<string, string> { [ConfigurationFiles.ConfigurationKey] = Base }
                : reference.Name == "ca" ? new Dictionary<string, string> { ["ca.crt"] = Authorities![reference.Namespace] }
                : new Dictionary<string, string> { ["url"] = $"https://{reference.Namespace}.example/hook" }
            );
        }
    }

    /// <summary>Returns the rendered configuration without its first line, which contains the digest of the other files.</summary>
    private static async Task<string> TextAsync(AlertmanagerDesired desired)
    {
        var rendered = await RenderAsync(desired);
        Assert.Null(rendered.Refusal);
        return rendered.Files!.Text[(rendered.Files.Text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
    }
}
