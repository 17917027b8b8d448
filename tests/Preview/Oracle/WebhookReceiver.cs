using System.Collections.Concurrent;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Records the notifications of several Alertmanagers. The URL <c>/SENDER/RECEIVER</c> tells them apart.</summary>
internal sealed class WebhookReceiver
{
    /// <summary>The sender in the manifests' URLs.</summary>
    public const string Installation = "installation";

    /// <summary>This receiver gets Slack's messages, whose footer lists the alerts. A message without a text is no delivery.</summary>
    public const string Slack = "slack";

    private const int Host = 1;
    private const int Port = 9000;

    private readonly ConcurrentDictionary<string, ConcurrentQueue<Delivery>> _deliveriesBySender = new();

    public FakePod Pod => new("staging", "webhook", Host, "app=webhook", new FakePort("http", Port, ReceiveAsync));

    public static string GetUrl(string receiver, string sender = Installation) =>
        $"http://{FakePod.GetAddress(Host)}:{Port}/{sender}/{receiver}";

    /// <summary>Returns the queue to which a sender's deliveries are added.</summary>
    public ConcurrentQueue<Delivery> GetDeliveries(string sender) => _deliveriesBySender.GetOrAdd(sender, _ => []);

    private async Task<string?> ReceiveAsync(HttpRequest request)
    {
        var path = request.Path.Value!.Split('/');
        var notification = await JsonNode.ParseAsync(request.Body, cancellationToken: request.HttpContext.RequestAborted);
        if (path[2] == Slack)
        {
            var message = notification!["attachments"]![0]!;
            var alerts = string.IsNullOrWhiteSpace($"{message["text"]}") ? "" : $"{message["footer"]}";
            foreach (var alert in alerts.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                GetDeliveries(path[1]).Enqueue(new(alert, Slack, ""));
            }

            return "ok";
        }

        foreach (var alert in notification!["alerts"]!.AsArray().Where(alert => $"{alert!["status"]}" == "firing"))
        {
            var labels = alert!["labels"]!;
            GetDeliveries(path[1]).Enqueue(new($"{labels["alertname"]}", path[2], FindTarget(labels)));
        }

        return "";
    }

    /// <summary>Relabeling can replace a pod's address with its name, or drop either label. The target is the same in each case.</summary>
    private static string FindTarget(JsonNode labels)
    {
        var host = $"{labels["pod"] ?? labels["instance"]}".Split(':')[0];
        return ShopPods.All.FirstOrDefault(pod => pod.Address == host)?.Name ?? host;
    }
}
