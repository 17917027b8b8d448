using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

public sealed class AlertmanagerManifestTests
{
    [Fact]
    public void Findings_report_the_line_column_severity_and_field()
    {
        var findings = Read(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main}
            spec:
              version: v0.16.0
              replicas: many
              listenLocal: true
              web:
                tlsConfig: {keySecret: {name: a, key: b}}
              tag: old
              fieldOfTomorrow: 1
              additionalArgs: [{name: storage.path}]
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: pay}
            spec:
              route:
                receiver: web
                groupBy: ["...", a]
                routes:
                - receiver: other
                  activeTimeIntervals: [days]
              receivers:
              - name: web
                webhookConfigs: [{maxAlerts: 1}]
              - name: web
            """
        ).Findings;

        Assert.Equal(
            [
                "5:12 Error spec.version",
                "6:13 Error spec.replicas",
                "7:16 Error spec.listenLocal",
                "9:28 Error spec.web.tlsConfig.keySecret",
                "10:3 Warning spec.tag",
                "11:3 Warning spec.fieldOfTomorrow",
                "12:27 Error spec.additionalArgs[0].name",
                "20:14 Error spec.route.groupBy",
                "22:17 Error spec.route.routes[0].receiver",
                "23:29 Error spec.route.routes[0].activeTimeIntervals[0]",
                "26:22 Error spec.receivers[0].webhookConfigs[0].url",
                "27:11 Error spec.receivers[1].name",
            ],
            findings.Select(finding => $"{finding.Location.Line}:{finding.Location.Column} {finding.Severity} {finding.Field}")
        );
    }

    [Theory]
    [InlineData("groupBy: [job, pod, job]", "spec.route.groupBy[2]")]
    [InlineData("groupInterval: 0s", "spec.route.groupInterval")]
    [InlineData("repeatInterval: 0h", "spec.route.repeatInterval")]
    [InlineData("groupWait: 0s", null)]
    [InlineData("matchers: [{name: a, matchType: =~, value: 'a(b'}]", "spec.route.matchers[0].value")]
    [InlineData("matchers: [{name: a, matchType: '=', value: 'a(b'}]", null)]
    public void Route_fields_that_Alertmanager_rejects_are_reported(string field, string? expected) =>
        Assert.Equal(expected, Faults($"route: {{receiver: web, {field}}}\nreceivers: [{{name: web}}]"));

    [Theory]
    [InlineData("webhookConfigs: [{url: example.com/hook}]", "spec.receivers[0].webhookConfigs[0].url")]
    [InlineData("webhookConfigs: [{url: 'https://example.com/hook'}]", null)]
    [InlineData("pagerdutyConfigs: [{description: x}]", "spec.receivers[0].pagerdutyConfigs[0].routingKey")]
    [InlineData("pagerdutyConfigs: [{serviceKey: {name: a, key: b}}]", null)]
    [InlineData("emailConfigs: [{to: a@example.com, smarthost: smtp.example.com}]", "spec.receivers[0].emailConfigs[0].smarthost")]
    [InlineData("emailConfigs: [{to: a@example.com, smarthost: 'smtp.example.com:587'}]", null)]
    public void Receiver_fields_that_Alertmanager_rejects_are_reported(string field, string? expected) =>
        Assert.Equal(expected, Faults($"route: {{receiver: web}}\nreceivers: [{{name: web, {field}}}]"));

    [Theory]
    [InlineData("additionalArgs: [{name: cluster.reconnect-timeout, value: 1m}]", "spec.additionalArgs[0].name", "already sets")]
    [InlineData("additionalArgs: [{name: cluster.label, value: a}]", "spec.additionalArgs[0].name", "spec.clusterLabel")]
    [InlineData("logLevel: debug\nadditionalArgs: [{name: log.level, value: warn}]", "spec.additionalArgs[0].name", "spec.logLevel")]
    [InlineData("additionalArgs: [{name: version}]", "spec.additionalArgs[0].name", "exit instead of starting")]
    [InlineData("enableFeatures: ['classic-mode,utf8-strict-mode']", "spec.enableFeatures", "both classic-mode and utf8-strict-mode")]
    [InlineData("web: {timeout: 9223372037}", "spec.web", "out of range")]
    [InlineData("web: {timeout: -9223372037}", "spec.web", "out of range")]
    [InlineData("portName: mesh-tcp", "spec.portName", "Reserved names")]
    [InlineData("externalUrl: alerts.example.org", "spec.externalUrl", "a URL")]
    [InlineData("externalUrl: https://alerts example.org", "spec.externalUrl", "a URL")]
    [InlineData("additionalPeers: ['[2001:db8::1]:9094', other.example.org]", "spec.additionalPeers", "host and port")]
    [InlineData("additionalPeers: ['2001:db8::1']", "spec.additionalPeers", "host and port")]
    [InlineData("clusterAdvertiseAddress: 192.0.2.1", "spec.clusterAdvertiseAddress", "IP address and port")]
    [InlineData("clusterAdvertiseAddress: alerts.example.org:9094", "spec.clusterAdvertiseAddress", "IP address")]
    public void Spec_that_prevents_startup_is_an_error(string spec, string field, string reason)
    {
        var finding = Assert.Single(GetFindings("main", spec));

        Assert.Equal((FindingSeverity.Error, field), (finding.Severity, finding.Field));
        Assert.Contains(reason, finding.Message, StringComparison.Ordinal);
    }

    /// <summary>These findings are only warnings, because the operator's tables of flags and features may be incomplete.</summary>
    [Theory]
    [InlineData("version: v0.25.0\nadditionalArgs: [{name: cluster.label, value: a}]", "added in 0.26")]
    [InlineData("additionalArgs: [{name: web.timeuot, value: 1s}]", "mean web.timeout?")]
    [InlineData("additionalArgs: [{name: log.silences, value: 'true'}]", "does not accept a value")]
    [InlineData("additionalArgs: [{name: cluster.probe-timeout=1s}]", "includes a value")]
    [InlineData("enableFeatures: [no-such-feature]", "unknown feature \"no-such-feature\"")]
    [InlineData("version: v0.35.0\nenableFeatures: [classic-mode, auto-gomemlimit]", "unknown feature \"auto-gomemlimit\"")]
    [InlineData("version: v0.34.2\nadditionalArgs: [{name: web.cors.origin, value: a}]", "cannot check the flag --web.cors.origin")]
    [InlineData("version: v0.99.0\nadditionalArgs: [{name: of.tomorrow}]", "cannot check the flag --of.tomorrow")]
    [InlineData("version: v0.34.2\nenableFeatures: [of-tomorrow]", "cannot check the feature \"of-tomorrow\"")]
    [InlineData("enableFeatures: [clasic-mode]", "did you mean \"classic-mode\"?")]
    public void Spec_that_probably_prevents_startup_is_a_warning(string spec, string reason)
    {
        var finding = Assert.Single(GetFindings("main", spec));

        Assert.Equal(FindingSeverity.Warning, finding.Severity);
        Assert.Contains(reason, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("enableFeatures: ['classic-mode,auto-gomemlimit']")]
    [InlineData("clusterAdvertiseAddress: $(POD_IP):9094\nexternalUrl: ''")]
    [InlineData("clusterAdvertiseAddress: ':9094'\nexternalUrl: HTTPS://example.org:8443/a%20b c?d=%")]
    [InlineData("version: v0.32.3\nenableFeatures: [auto-gomaxprocs]")]
    [InlineData("version: v0.99.0\nenableFeatures: [classic-mode]\nadditionalArgs: [{name: log.silences}]")]
    [InlineData("additionalArgs: [{name: cluster.peer, value: 'a:1'}, {name: cluster.peer, value: 'b:1'}]")]
    [InlineData("minReadySeconds: 5\nadditionalArgs: [{name: dispatch.start-delay, value: 1s}]")]
    public void Valid_spec_produces_no_findings(string spec) => Assert.Empty(GetFindings("main", spec));

    /// <summary>
    /// Each pod has a label that consists of the StatefulSet's name, a hyphen and up to 10 digits. A label value is limited to 63
    /// characters.
    /// </summary>
    [Fact]
    public void Name_too_long_for_pod_labels_is_a_warning()
    {
        Assert.Empty(GetFindings(new string('a', 39), "replicas: 1"));

        var finding = Assert.Single(GetFindings(new string('a', 40), "replicas: 1"));
        Assert.Equal((FindingSeverity.Warning, "metadata.name"), (finding.Severity, finding.Field));
        Assert.Contains("at most 39 characters", finding.Message, StringComparison.Ordinal);
    }

    /// <summary>If validation did not know a flag that the operator sets, a user could add a duplicate without an error.</summary>
    [Fact]
    public void Validation_knows_every_flag_that_the_operator_sets()
    {
        var arguments = AlertmanagerArguments
            .Render(
                Desired(
                    """
                    additionalPeers: ["a:1"]
                    clusterAdvertiseAddress: "192.0.2.1:9094"
                    clusterGossipInterval: 1s
                    clusterPeerTimeout: 1s
                    clusterPushpullInterval: 1s
                    clusterTLS: {server: &tls {keySecret: &a {name: a, key: b}, cert: {secret: *a}}, client: {<<: *tls, serverName: a}}
                    enableFeatures: [classic-mode]
                    externalUrl: "https://alerts.example"
                    limits: {maxSilences: 1, maxPerSilenceBytes: 1MB}
                    logFormat: json
                    logLevel: debug
                    minReadySeconds: 1
                    web: {getConcurrency: 1, timeout: 30, httpConfig: {http2: false}}
                    """
                )
            )
            .Select(argument => argument.Split('=')[0][2..])
            .ToHashSet();

        // Users may set these two flags. cluster.peer is repeatable, and the user's dispatch.start-delay replaces the operator's value.
        Assert.Equal(
            ["cluster.peer", "dispatch.start-delay"],
            arguments.Except(AdditionalArgsValidator.Names).Order(StringComparer.Ordinal)
        );
        Assert.Empty(AdditionalArgsValidator.Names.Except(arguments));
        Assert.All(arguments, name => Assert.NotNull(AdditionalArgsValidator.Flags.FindFlagType(name)));
    }

    [Theory]
    [InlineData(30, "--web.timeout=30s")]
    [InlineData(0, "--web.timeout=0")]
    public void Web_timeout_is_rendered_in_seconds(int seconds, string argument) =>
        Assert.Contains(argument, AlertmanagerArguments.Render(Desired($"web: {{timeout: {seconds}}}")));

    private static ImmutableArray<Finding> GetFindings(string name, string spec) =>
        Read(
            $"apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {{name: {name}}}\nspec:\n"
                + string.Join('\n', spec.Split('\n').Select(line => $"  {line}"))
        ).Findings;

    private static string? Faults(string spec) => Read(Config("pay", "a", spec)).Findings.SingleOrDefault()?.Field;

    [Fact]
    public void AlertmanagerConfig_is_validated_against_the_fields_of_its_API_version()
    {
        const string matcher = "route: {receiver: web, matchers: [{name: a, value: b, regex: true}]}\nreceivers: [{name: web}]";

        Assert.Empty(Read(Config("pay", "a", matcher)).Findings);
        Assert.Equal("spec.route.matchers[0].regex", Assert.Single(Read(Config("pay", "a", matcher, "v1beta1")).Findings).Field);
    }
}
