using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.Oracle.EditChoices;
using static GitOpsOperator.Preview.Tests.Oracle.ShopManifests;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Lists valid edits of the routes.</summary>
internal static class RouteEditCatalog
{
    private const string Routes = "spec/route/routes";

    public static IEnumerable<ManifestEdit> List() =>
        [
            .. ListTreeEdits(),
            .. ListMatcherEdits(),
            .. ListReceiverEdits(),
            .. ListSuppressionEdits(),
            .. ListTimeEdits(),
            .. ListTemplateEdits(),
            .. VaryLabels(PaymentsRoutes),
        ];

    private static IEnumerable<ManifestEdit> ListTreeEdits()
    {
        string[] newRoutes =
        [
            "{receiver: audit}",
            "{receiver: audit, continue: true}",
            $"{{receiver: audit, matchers: [{Equal("team", "search")}]}}",
            $"{{receiver: discard, matchers: [{Equal("pod", "checkout-2")}]}}",
            $"{{receiver: audit, continue: true, matchers: [{Equal("severity", "critical")}]}}",
            $"{{receiver: discard, matchers: [{Match("alertname", "Queue.*")}]}}",
        ];
        return
        [
            .. Vary(RootRoutes, $"{Routes}/0", newRoutes),
            .. Vary(RootRoutes, $"{Routes}/-", newRoutes),
            Move(RootRoutes, $"{Routes}/0", $"{Routes}/2"),
            Move(RootRoutes, $"{Routes}/2", $"{Routes}/0"),
            .. Enumerable.Range(0, 3).Select(index => Remove(RootRoutes, $"{Routes}/{index}")),
            .. Enumerable.Range(0, 3).Select(index => Set(RootRoutes, $"{Routes}/{index}/continue", "true")),
            Set(RootRoutes, $"{Routes}/1/groupBy", "[namespace]"),
            .. Vary(
                RootRoutes,
                $"{Routes}/1/routes",
                $"[{{receiver: chat, matchers: [{Equal("namespace", "shop")}]}}]",
                $"[{{receiver: chat, matchers: [{Equal("team", "search")}]}}]"
            ),
        ];
    }

    private static IEnumerable<ManifestEdit> ListMatcherEdits() =>
        [
            .. Vary(RootRoutes, $"{Routes}/0/matchers", $"[{Equal("alertname", "DeadMansSwitch")}]", $"[{Equal("severity", "none")}]"),
            .. Vary(
                RootRoutes,
                $"{Routes}/1/matchers",
                $"[{Equal("severity", "critical")}]",
                $"[{Match("severity", "critical|page")}]",
                $"[{Match("severity", "crit")}]",
                $"[{Match("severity", "critical|warning")}]",
                $"[{Equal("severity", "critical")}, {Equal("namespace", "shop")}]",
                $"[{Equal("severity", "critical")}, {{name: team, value: search, matchType: '!='}}]"
            ),
            .. Vary(RootRoutes, $"{Routes}/2/matchers", $"[{Match("team", "data|analytics")}]", $"[{Equal("env", "production")}]"),
            .. Vary(PaymentsRoutes, "spec/route/matchers", $"[{Match("alertname", "Checkout.*")}]", $"[{Equal("team", "billing")}]"),
        ];

    private static IEnumerable<ManifestEdit> ListReceiverEdits() =>
        [
            .. Vary(RootRoutes, "spec/route/receiver", "discard", "audit"),
            .. Vary(RootRoutes, $"{Routes}/1/receiver", "discard", "chat"),
            Set(RootRoutes, "spec/receivers/2/name", "on-call").ThenSet($"{Routes}/1/receiver", "on-call"),
            Set(RootRoutes, "spec/receivers/0/name", "default").ThenSet("spec/route/receiver", "default"),
            Set(PaymentsRoutes, "spec/receivers/0/name", "team").ThenSet("spec/route/receiver", "team"),
            Set(RootRoutes, "spec/receivers/2/name", "audit").ThenSet("spec/receivers/4/name", "pager"),
            Remove(RootRoutes, "spec/receivers/3/webhookConfigs"),
            Remove(RootRoutes, "spec/receivers/4"),
            Set(RootRoutes, "spec/receivers/2/webhookConfigs/0/sendResolved", "false"),
            Set(RootRoutes, "spec/receivers/2/webhookConfigs/-", $"{{url: '{WebhookReceiver.GetUrl("backup")}'}}"),
            Set(RootRoutes, "spec/receivers/-", $"{{name: search, webhookConfigs: [{{url: '{WebhookReceiver.GetUrl("search")}'}}]}}"),
        ];

    /// <summary>The oracle sees only repeated notifications, so only the dead man's switch gets a longer repeat interval.</summary>
    private static IEnumerable<ManifestEdit> ListTimeEdits() =>
        [
            .. Vary(RootRoutes, "spec/route/groupWait", "30h", "300ms"),
            .. Vary(RootRoutes, $"{Routes}/1/groupWait", "20m", "500ms"),
            .. Vary(RootRoutes, $"{Routes}/2/groupInterval", "1h", "250ms"),
            Set(PaymentsRoutes, "spec/route/groupWait", "2h"),
            Set(RootRoutes, $"{Routes}/0/repeatInterval", "12h"),
        ];

    private static IEnumerable<ManifestEdit> ListTemplateEdits() =>
        [
            .. Vary(
                RootRoutes,
                "spec/receivers/3/slackConfigs/0/text",
                "'{{ .Labels.alertname }}'",
                "'{{ .CommonAnnotations.runbook }}'",
                "'{{ range .Alerts.Resolved }}{{ .Labels.alertname }}{{ end }}'",
                "'{{ (index .Alerts 9).Labels.alertname }}'",
                "'{{ range .Alerts.Firing }}{{ .Labels.alertname | toUpper }}{{ end }}'",
                "'{{ len .Alerts }} alerts for {{ .CommonLabels.team }}'"
            ),
            Set(RootRoutes, "spec/receivers/3/slackConfigs/0/title", "'{{ .Status }}: {{ .CommonLabels.team }}'"),
        ];

    private static IEnumerable<ManifestEdit> ListSuppressionEdits() =>
        [
            .. Vary(
                RootRoutes,
                "spec/inhibitRules/-",
                Inhibit(Equal("severity", "critical"), Match("severity", "warning|none"), "node"),
                Inhibit(Equal("severity", "critical"), Equal("severity", "warning"), "namespace"),
                Inhibit(Equal("severity", "critical"), Equal("severity", "warning"), "alertname"),
                Inhibit(Equal("alertname", "Watchdog"), Equal("team", "data"), "cluster"),
                Inhibit(Equal("alertname", "Maintenance"), Equal("team", "search"), "cluster"),
                Inhibit(Equal("severity", "warning"), Equal("severity", "debug"), "namespace")
            ),
            Set(RootRoutes, "spec/inhibitRules/0/targetMatch", $"[{Match("severity", "info|warning")}]"),
            Remove(RootRoutes, "spec/inhibitRules"),
            .. Vary(RootRoutes, $"{Routes}/1/muteTimeIntervals", "[always]", "[migration]"),
            .. Vary(RootRoutes, $"{Routes}/2/activeTimeIntervals", "[always]", "[migration]"),
            Set(RootRoutes, "spec/muteTimeIntervals/-", "{name: weekend, timeIntervals: [{weekdays: [saturday, sunday]}]}"),
        ];

    private static string Equal(string label, string value) => $"{{name: {label}, value: '{value}'}}";

    private static string Match(string label, string regex) => $"{{name: {label}, value: '{regex}', matchType: '=~'}}";

    private static string Inhibit(string source, string target, string equal) =>
        $"{{sourceMatch: [{source}], targetMatch: [{target}], equal: [{equal}]}}";
}
