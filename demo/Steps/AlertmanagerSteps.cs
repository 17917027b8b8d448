using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.Demo.Steps;

/// <summary>Deploys Alertmanager from Git, together with a receiver that counts notifications.</summary>
internal static class AlertmanagerSteps
{
    private const string StatusPath = "status/default/alertmanager-main.yaml";

    private const string Alertmanagers = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata:
          name: main
        spec:
          version: v0.25.0
          replicas: 3
          # The first replica sends each notification. If it fails to, the second sends it after 5 s and the third after 10 s.
          clusterPeerTimeout: 5s
          alertmanagerConfigSelector: {}
        ---

        """;

    /// <summary>
    /// The longest delay of a duplicate notification: the resend delay (10 s), the group wait (1 s) and the peer wait (10 s).
    /// </summary>
    private static readonly TimeSpan Repeats = TimeSpan.FromSeconds(21);

    /// <summary>
    /// Restarts every Alertmanager replica while alerts fire, and checks that the receiver gets one notification for each alert.
    /// </summary>
    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var manifest = context.Environment.Kubeconfig + ".receiver.yaml";
        await File.WriteAllTextAsync(manifest, AlertDeliveryCheck.Receiver, cancellationToken);
        await context.Environment.KubectlAsync(["apply", "-f", manifest], cancellationToken);
        await CommitAsync(context, "alertmanager", Alertmanagers + AlertDeliveryCheck.Route, "Add Alertmanager", cancellationToken);
        await ConvergedAsync(context, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);

        var check = new AlertDeliveryCheck(context.Environment.ExecuteAsync);
        await PrometheusSteps.EnableAlertingAsync(context, cancellationToken);
        await CommitAsync(context, "alerts", AlertDeliveryCheck.Rule, "Add alerts for orders", cancellationToken);
        await check.NotifiedAsync(1, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
        context.Terminal.Good("Prometheus fired an alert, and Alertmanager delivered it to the receiver");

        await CommitAsync(
            context,
            "alertmanager",
            Alertmanagers.Replace("  replicas: 3", "  replicas: 3\n  logFormat: json", StringComparison.Ordinal) + AlertDeliveryCheck.Route,
            "Switch Alertmanager logs to JSON",
            cancellationToken
        );
        await context.FileUntilAsync(
            StatusPath,
            "the rolling restart to begin",
            text => !text.Contains("phase: Converged", StringComparison.Ordinal),
            cancellationToken
        );
        await ConvergedAsync(context, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
        Show(context, await check.SettledAsync(Repeats, cancellationToken));
    }

    private static void Show(DemoContext context, AlertDelivery delivery)
    {
        if (delivery.Lost.Count + delivery.Repeated.Count > 0)
        {
            throw new DemoFailedException(
                "The receiver did not get exactly one notification for each alert.\n"
                    + $"lost: {string.Join(' ', delivery.Lost)}\nrepeated: {string.Join(' ', delivery.Repeated)}"
            );
        }

        context.Terminal.Good($"all Alertmanager replicas were restarted, one at a time ({delivery})");
    }

    private static async Task CommitAsync(
        DemoContext context,
        string file,
        string text,
        string subject,
        CancellationToken cancellationToken
    )
    {
        await File.WriteAllTextAsync(Path.Combine(context.Clone.Folder, "clusters", "monitoring", $"{file}.yaml"), text, cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.ShowPlanAsync(PrometheusSteps.Folder, cancellationToken);
        await context.Clone.PushAsync(subject, cancellationToken);
    }

    private static async Task ConvergedAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await context.FileUntilAsync(
            StatusPath,
            "three ready Alertmanager replicas",
            text => text.Contains("phase: Converged", StringComparison.Ordinal) && text.Contains("3/3 ready", StringComparison.Ordinal),
            cancellationToken
        );
        context.Terminal.Good("status in Git: three Alertmanager replicas have loaded the configuration and formed a cluster");
    }
}
