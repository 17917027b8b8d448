using System.Text.Json;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.Sandbox.Tests.Alerts;

/// <summary>Tests how lost and repeated alerts are detected from the notifications that a receiver counts.</summary>
public sealed class AlertDeliveryTests
{
    [Fact]
    public void Alerts_notified_once_are_neither_lost_nor_repeated()
    {
        var delivery = Deliver(Notification("firing", "1", "2"), Notification("resolved", "1"));
        Assert.Equal("alerts fired: 2, notifications: 2, lost: 0, repeated: 0", $"{delivery}");
    }

    [Fact]
    public void Alert_without_a_firing_notification_is_lost()
    {
        var delivery = Deliver(Notification("firing", "2", "3"), Notification("resolved", "1"));
        Assert.Equal([Name("1")], delivery.Lost);
        Assert.Equal("alerts fired: 2, notifications: 1, lost: 1, repeated: 0", $"{delivery}");
    }

    [Fact]
    public void Alert_with_two_firing_notifications_is_repeated()
    {
        var delivery = Deliver(Notification("firing", "1", "2"), Notification("firing", "2"));
        Assert.Equal([Name("2")], delivery.Repeated);
        Assert.Equal("alerts fired: 2, notifications: 3, lost: 0, repeated: 1", $"{delivery}");
    }

    [Fact]
    public void Alert_duplicated_with_a_different_label_is_repeated() =>
        Assert.Equal([Name("1")], Deliver(Notification("firing", "1", "2"), NotificationFrom("b", "firing", "1")).Repeated);

    [Theory]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("""{"receiver": "web"}""")]
    [InlineData("""{"receiver": "web", "alerts": [{"status": "firing", "labels": {}}]}""")]
    [InlineData("""{"receiver": "web", "alerts": [{"status": 1, "fingerprint": "1", "labels": {}}]}""")]
    public void Malformed_notification_throws(string text)
    {
        using var document = JsonDocument.Parse(text);
        var failure = Record.Exception(() => AlertCount.Of(document.RootElement));
        Assert.True(failure is KeyNotFoundException or InvalidOperationException, $"{failure}");
    }

    /// <summary>Evaluates the notifications for a run in which alerts 1 and 2 fired.</summary>
    private static AlertDelivery Deliver(params IEnumerable<string> notifications)
    {
        var counts = new AlertCounts();
        foreach (var notification in notifications)
        {
            using var document = JsonDocument.Parse(notification);
            counts.Add(AlertCount.Of(document.RootElement));
        }

        return new([Alert("1"), Alert("2")], counts.All);
    }

    private static string Notification(string status, params IEnumerable<string> numbers) => NotificationFrom("a", status, numbers);

    private static string NotificationFrom(string prometheus, string status, params IEnumerable<string> numbers) =>
        JsonSerializer.Serialize(
            new
            {
                receiver = "default/orders/web",
                alerts = numbers.Select(number => new
                {
                    status,
                    fingerprint = $"{prometheus}{number}",
                    labels = new Dictionary<string, string>(Alert(number)) { ["prometheus"] = prometheus },
                }),
            }
        );

    private static Dictionary<string, string> Alert(string number) => new() { ["alertname"] = "Test", ["number"] = number };

    private static string Name(string number) => $$"""{alertname="Test", number="{{number}}"}""";
}
