using GitOpsOperator.Preview.Tests.Oracle;
using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.Oracle.ShopManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Plans edits of notification times and templates against a running installation.</summary>
[Tier(Tier.Long)]
public sealed class NotificationPlanTests
{
    [Fact]
    public Task Late_or_broken_notification_is_at_risk_and_other_tuning_is_safe() =>
        SandboxedTest.RunAsync(async folder =>
        {
            static ManifestEdit AddMail(string text) =>
                Set(
                    RootRoutes,
                    "spec/receivers/1/emailConfigs",
                    $"[{{to: a@example.com, from: b@example.com, smarthost: '127.0.0.1:25', text: '{text}'}}]"
                );
            (ManifestEdit Edit, string? Alert)[] cases =
            [
                (Set(RootRoutes, "spec/route/groupWait", "30h"), "LedgerDown"),
                (Set(RootRoutes, "spec/route/repeatInterval", "12h"), "Watchdog"),
                (AddMail("{{ .Labels.alertname }}"), "Watchdog"),
                (Set(RootRoutes, "spec/route/groupWait", "1m"), null),
                (Set(RootRoutes, "spec/route/routes/1/repeatInterval", "12h"), null),
                (AddMail("{{ range .Alerts }}{{ .Labels.alertname }}{{ end }}"), null),
            ];
            var manifests = ShopManifests.Create();
            await using var installation = new MonitoringInstallation(folder, manifests);
            await installation.StartAsync(ShopPods.Objects, [.. ShopPods.All, new WebhookReceiver().Pod]);
            await installation.WaitForConvergenceAsync();

            foreach (var (index, (edit, alert)) in cases.Index())
            {
                var plan = await installation.PlanAsync($"case-{index}", manifests.Apply([edit]));

                Assert.True(alert is null ? plan.IsSafe : plan.IsAlarm && plan.Names(alert), $"{edit}\n{plan.Text}");
            }
        });
}
