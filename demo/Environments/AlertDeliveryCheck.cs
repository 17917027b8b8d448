using System.Text.Json;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.Demo.Environments;

/// <summary>
/// Checks that a receiver in the sandbox gets exactly one notification for each alert that the Prometheus <c>main</c> fires.
/// </summary>
/// <param name="execute">Runs a command inside the sandbox's network.</param>
internal sealed class AlertDeliveryCheck(Func<IReadOnlyList<string>, CancellationToken, Task<string>> execute)
{
    private const string Prometheus = "http://prometheus-operated.default.svc:9090";
    private const string Address = "http://receiver.default.svc:8080";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(120);

    /// <summary>The receiver's manifests. They are applied with kubectl, because the operator does not manage receivers.</summary>
    public const string Receiver = """
        apiVersion: v1
        kind: Pod
        metadata: {name: receiver, labels: {app: receiver}}
        spec:
          containers:
          - {name: receiver, image: gitops-sandbox, args: [alerts, --port, "8080"]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: receiver}
        spec: {selector: {app: receiver}, ports: [{port: 8080}]}

        """;

    /// <summary>Routes each alert to the receiver in a separate notification.</summary>
    public const string Route = $$"""
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata:
          name: orders
        spec:
          route:
            receiver: web
            groupBy: ["..."]
            groupWait: 1s
          receivers:
          - name: web
            webhookConfigs:
            - url: {{Address}}

        """;

    /// <summary>
    /// Defines long-lasting alerts. If an alert resolves while a replica is waiting for its peers, Alertmanager may notify twice
    /// (https://github.com/prometheus/alertmanager/issues/4008).
    /// </summary>
    public const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: orders-alerts
        spec:
          groups:
          - name: orders-alerts
            rules:
            - alert: OrdersHasMembers
              expr: sum(etcd_server_has_leader) > 0
              labels: {namespace: default}
            # Fires a new alert every five seconds, so that some alerts start during an Alertmanager restart.
            - alert: TestAlert
              expr: count_values("number", floor(vector(time() / 5)))
              keep_firing_for: 10m
              labels: {namespace: default}

        """;

    /// <summary>Waits until the receiver has been notified of the given number of alerts.</summary>
    /// <exception cref="DemoFailedException">The wait timed out.</exception>
    public async Task NotifiedAsync(int alerts, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        while ((await CountsAsync(cancellationToken)).Count < alerts)
        {
            if (TimeProvider.System.GetElapsedTime(began) > Deadline)
            {
                throw new DemoFailedException(
                    $"Timed out after {Deadline.TotalSeconds} s waiting for the receiver to get {alerts} "
                        + $"{(alerts == 1 ? "alert" : "alerts")}"
                );
            }

            await Task.Delay(500, cancellationToken);
        }
    }

    /// <summary>Waits for pending notifications, and returns the delivery result for all alerts that have fired so far.</summary>
    /// <param name="repeats">The additional time to wait for duplicate notifications.</param>
    public async Task<AlertDelivery> SettledAsync(TimeSpan repeats, CancellationToken cancellationToken)
    {
        var fired = await FiredAsync(cancellationToken);
        var delivery = new AlertDelivery(fired, await CountsAsync(cancellationToken));
        var began = TimeProvider.System.GetTimestamp();
        while (delivery.Lost.Count > 0 && TimeProvider.System.GetElapsedTime(began) < Deadline)
        {
            await Task.Delay(500, cancellationToken);
            delivery = delivery with { Counts = await CountsAsync(cancellationToken) };
        }

        await Task.Delay(repeats, cancellationToken);
        return delivery with { Counts = await CountsAsync(cancellationToken) };
    }

    private async Task<IReadOnlyList<AlertCount>> CountsAsync(CancellationToken cancellationToken) =>
        JsonSerializer.Deserialize<IReadOnlyList<AlertCount>>(await GetAsync(Address, cancellationToken), JsonSerializerOptions.Web) ?? [];

    /// <summary>Returns the labels of all alerts that have fired so far.</summary>
    private async Task<IReadOnlyList<IReadOnlyDictionary<string, string>>> FiredAsync(CancellationToken cancellationToken)
    {
        const string query = "last_over_time(ALERTS{alertstate=\"firing\"}[1h])";
        using var response = JsonDocument.Parse(
            await GetAsync($"{Prometheus}/api/v1/query?query={Uri.EscapeDataString(query)}", cancellationToken)
        );
        return
        [
            .. response
                .RootElement.GetProperty("data")
                .GetProperty("result")
                .EnumerateArray()
                .Select(series =>
                    series
                        .GetProperty("metric")
                        .EnumerateObject()
                        .Where(label => label.Name is not ("__name__" or "alertstate"))
                        .ToDictionary(label => label.Name, label => label.Value.GetString() ?? "")
                ),
        ];
    }

    private Task<string> GetAsync(string url, CancellationToken cancellationToken) =>
        execute(["curl", "-sS", "--fail", "--max-time", "10", url], cancellationToken);
}
