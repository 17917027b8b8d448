using GitOpsOperator.Domains.Alertmanager.Checking;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

/// <summary>Tests the warnings about configurations that Alertmanager loads, but that do not work as intended.</summary>
public sealed class PredictableFailureTests
{
    private const string Server = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec:
          alertmanagerConfigSelector: {}

        """;

    [Fact]
    public void Unused_entries_and_unreachable_routes_are_reported()
    {
        var config = Config(
            "shop",
            "orders",
            """
            route:
              receiver: chat
              routes:
              - {receiver: pager, continue: true}
              - {receiver: chat, matchers: [{name: team, value: a}], muteTimeIntervals: [nights]}
              - {receiver: chat, matchers: [{name: team, value: a, matchType: "="}, {name: job, value: b}]}
              - matchers: [{name: team, value: b}]
                routes: [{matchers: [{name: team, value: c}]}, {matchers: [{name: team, value: b|c, regex: true}]}]
              - {muteTimeIntervals: [nights], activeTimeIntervals: [nights]}
              - {matchers: [{name: team, value: d}]}
            receivers:
            - {name: chat, webhookConfigs: [{url: "https://chat.example"}]}
            - {name: pager, webhookConfigs: [{url: "https://pager.example"}]}
            - {name: mail, webhookConfigs: [{url: "https://mail.example"}]}
            - {name: "null"}
            muteTimeIntervals: [{name: nights}, {name: weekends}]
            """
        );

        Assert.Equal(
            [
                "10 spec.route.routes[2] unreachable-route",
                "12 spec.route.routes[3].routes[0] unreachable-route",
                "13 spec.route.routes[4] conflicting-settings",
                "14 spec.route.routes[5] unreachable-route",
                "18 spec.receivers[2].name alertmanager-unused",
                "20 spec.muteTimeIntervals[1].name alertmanager-unused",
            ],
            Describe(Read(config).Findings)
        );
    }

    [Theory]
    [InlineData("shop", "OnNamespace", 1)]
    [InlineData("monitoring", "OnNamespace", 0)]
    [InlineData("shop", "None", 0)]
    [InlineData("shop", "OnNamespaceExceptForAlertmanagerNamespace", 0)]
    public void Route_for_another_namespace_is_unreachable_if_the_strategy_restricts_it(string matched, string strategy, int count)
    {
        var config = Config(
            "monitoring",
            "orders",
            $"route: {{receiver: chat, matchers: [{{name: namespace, value: {matched}}}]}}\nreceivers: [{{name: chat}}]"
        );

        var findings = Read($"{Server}  alertmanagerConfigMatcherStrategy: {{type: {strategy}}}\n---\n{config}").Findings;

        Assert.Equal(Enumerable.Repeat("unreachable-route", count), findings.Select(finding => finding.Rule));
    }

    [Fact]
    public void Invalid_template_is_reported_on_its_line_and_the_operator_keeps_the_manifest()
    {
        var state = Read(
            Config(
                "shop",
                "orders",
                """
                route: {receiver: chat}
                receivers:
                - name: chat
                  slackConfigs:
                  - title: '{{ end }}'
                    text: |
                      Alerts:
                      {{ range .Alerts }}
                    httpConfig: {noProxy: "{{"}
                """
            )
        );

        Assert.Equal(
            ["9 spec.receivers[0].slackConfigs[0].title template-syntax", "12 spec.receivers[0].slackConfigs[0].text template-syntax"],
            Describe(state.Findings)
        );
        Assert.Single(state.Resources);
    }

    [Theory]
    [InlineData("additionalArgs: [{name: web.config.file, value: /web.yaml}]", "6 spec.additionalArgs[0].name conflicting-settings")]
    [InlineData("configSecret: base\n  alertmanagerConfiguration: {name: base}", "6 spec.configSecret conflicting-settings")]
    [InlineData("image: registry.example/alertmanager:v0.33.1-distroless\n  listenLocal: true", "6 spec.image image-without-shell")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}", "6 spec.storage volume-ownership")]
    public void Conflicting_settings_are_reported(string spec, string expected) =>
        Assert.Equal([expected], Describe(Read($"{Server}  {spec}\n").Findings));

    [Fact]
    public void Base_configuration_in_Git_is_checked()
    {
        const string Secret = """
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main, namespace: monitoring}
            stringData:
              alertmanager.yaml: |
                templates: [/etc/alertmanager/config/*.tmpl]
                route:
                  receiver: "null"
                  routes:
                  - {receiver: chat, matchers: ['team = "a"']}
                  - {receiver: chat, match: {team: a}}
                receivers:
                - name: "null"
                - name: chat
                  email_configs:
                  - auth_password: "a{{b"
                    text: "{{ .Status }"
                    to: $(ADDRESS)
              notes.txt: "{{"
            data:
              chat.tmpl: e3sgZW5kIH19
            """;

        var findings = BaseSecretValidator.ValidateBaseSecrets(
            [.. Read(Server).Manifests.Cast<AlertmanagerManifest>()],
            [new("secret.yaml", "blob", Encoding.UTF8.GetBytes(Secret))]
        );

        Assert.Equal(
            [
                """11 stringData["alertmanager.yaml"].route.routes[1] unreachable-route""",
                """17 stringData["alertmanager.yaml"].receivers[1].email_configs[0].text template-syntax""",
                """18 stringData["alertmanager.yaml"].receivers[1].email_configs[0].to unexpanded-variable""",
                """21 data["chat.tmpl"] template-syntax""",
            ],
            Describe(findings.OrderBy(finding => finding.Location.Line))
        );
    }

    private static string[] Describe(IEnumerable<Finding> findings) =>
        [.. findings.Select(finding => $"{finding.Location.Line} {finding.Field} {finding.Rule}")];
}
