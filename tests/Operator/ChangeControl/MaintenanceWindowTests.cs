using System.Globalization;
using GitOpsOperator.Operator.ChangeControl;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.ChangeControl;

public sealed class MaintenanceWindowTests
{
    private static readonly ClusterKey Orders = new("etcd", "shop", "orders");

    [Theory]
    [InlineData("2026-11-25T20:59:59Z", false)]
    [InlineData("2026-11-25T21:00:00Z", true)]
    [InlineData("2026-11-26T00:59:59Z", true)]
    [InlineData("2026-11-26T01:00:00Z", false)]
    [InlineData("2026-11-28T22:00:00Z", false)]
    // During daylight saving time, the window opens one hour earlier in UTC.
    [InlineData("2026-07-01T19:59:59Z", false)]
    [InlineData("2026-07-01T20:00:00Z", true)]
    public void Window_is_evaluated_in_its_configured_time_zone(string now, bool open)
    {
        Assert.Equal(open, State(now, Window()) is null);
    }

    [Theory]
    [InlineData("0 22 * * 1", "2026-11-30 22:00")]
    [InlineData("0  22 27 * 1", "2026-11-27 22:00")]
    [InlineData("@weekly", "2026-11-29 00:00")]
    public void Schedule_selects_the_same_days_as_in_a_CronJob(string cron, string opening) =>
        Assert.EndsWith($"opens at {opening} Europe/Berlin", State("2026-11-25T12:00:00Z", Window(cron))!.Reason, StringComparison.Ordinal);

    [Fact]
    public void Closed_window_reports_the_next_opening_in_local_time()
    {
        var held = State("2026-11-27T23:30:00Z", Window(), Window(cron: "30 6 * * SUN"))!;

        // Friday's window is open until 02:00 on Saturday. The next window to open is Sunday's, which precedes Monday's.
        Assert.Null(State("2026-11-28T00:30:00Z", Window()));
        Assert.Null(held);
        held = State("2026-11-28T01:30:00Z", Window(), Window(cron: "30 6 * * SUN"))!;
        Assert.Equal("maintenance-window", held.Rule.Id);
        Assert.EndsWith("which opens at 2026-11-29 06:30 Europe/Berlin", held.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*", false)]
    [InlineData("etcd/shop/*", false)]
    [InlineData("etcd/shop/orders", false)]
    [InlineData("prometheus/*", true)]
    [InlineData("etcd/team-b/*", true)]
    public void Window_applies_only_to_clusters_that_match_its_patterns(string pattern, bool free)
    {
        var window = Window();
        window.Clusters = [pattern];

        Assert.Equal(free, State("2026-11-25T12:00:00Z", window) is null);
    }

    [Theory]
    [InlineData("etcd/default/*", "default", true)]
    [InlineData("etcd/default/orders", "default", true)]
    [InlineData("etcd/orders", "default", true)]
    [InlineData("etcd/default/*", "shop", false)]
    [InlineData("etcd/orders", "shop", false)]
    public void Cluster_pattern_matches_with_or_without_the_default_namespace(string pattern, string @namespace, bool matches) =>
        Assert.Equal(matches, ClusterPatterns.Match(pattern, new("etcd", @namespace, "orders")));

    [Fact]
    public void Changes_are_always_allowed_if_no_window_is_configured() => Assert.Null(State("2026-11-25T12:00:00Z"));

    [Fact]
    public void Window_without_a_future_opening_is_reported_as_never_opening() =>
        Assert.Contains("no upcoming", State("2026-11-25T12:00:00Z", Window(cron: "0 0 30 2 *"))!.Reason, StringComparison.Ordinal);

    [Theory]
    [InlineData("0 0 22 ? * 1", "UTC", 4, "w[0]: invalid cron schedule '0 0 22 ? * 1': use five cron fields")]
    [InlineData("0 22 * * 1", "Europe/Berlin", 4, null)]
    [InlineData("0 22 * *", "Europe/Berlin", 4, "w[0]: invalid cron schedule '0 22 * *': use five cron fields")]
    [InlineData("", "UTC", 4, "w[0]: invalid cron schedule ''")]
    [InlineData("0 0 30 2 *", "UTC", 4, "w[0]: cron schedule '0 0 30 2 *' does not match")]
    [InlineData("0 22 * * MON-FRI", "Mars/Olympus", 4, "w[0]: unknown time zone 'Mars/Olympus'")]
    [InlineData("0 22 * * MON-FRI", "UTC", 0, "w[0].duration: 0 s is too short")]
    [InlineData("0 22 * * MON-FRI", "UTC", 200, "w[0].duration: 8.33")]
    [InlineData("0 0 3 1 1 ? 2099", "UTC", 4, "w[0]: invalid cron schedule")]
    public void Invalid_window_is_a_configuration_error(string cron, string zone, int hours, string? expected)
    {
        var faults = new MaintenanceWindowConfiguration
        {
            Cron = cron,
            TimeZone = zone,
            Duration = TimeSpan.FromHours(hours),
        }
            .Validate("w[0]")
            .ToArray();

        Assert.Equal(expected is not null, faults.Length > 0);
        Assert.All(faults, message => Assert.StartsWith(expected!, message, StringComparison.Ordinal));
    }

    private static MaintenanceWindowConfiguration Window(string cron = "0 22 * * MON-FRI") =>
        new()
        {
            Cron = cron,
            Duration = TimeSpan.FromHours(4),
            TimeZone = "Europe/Berlin",
        };

    private static GitOpsOperator.Reconcile.Engine.Loop.Denied? State(string now, params MaintenanceWindowConfiguration[] windows) =>
        new MaintenanceWindows(
            windows.Select(window => window.Window),
            new FakeTimeProvider(DateTimeOffset.Parse(now, CultureInfo.InvariantCulture))
        ).FindDenial(Orders);
}
