using System.Globalization;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>The exporters of a shop in which everything fails all the time. Only the staging environment is healthy.</summary>
internal static class ShopPods
{
    public static string Objects =>
        $$$"""
            {apiVersion: v1, kind: Namespace, metadata: {name: monitoring}}
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: staging}}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: slack, namespace: monitoring}
            stringData: {url: '{{{WebhookReceiver.GetUrl(WebhookReceiver.Slack)}}}'}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: checkout, namespace: shop, labels: {app: checkout, tier: frontend, unit: payments}}
            spec: {selector: {app: checkout}, ports: [{name: metrics, port: 8080}, {name: admin, port: 8081}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: checkout, namespace: staging, labels: {app: checkout, tier: frontend}}
            spec: {selector: {app: checkout}, ports: [{name: metrics, port: 8080}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: ledger, namespace: shop, labels: {app: ledger, tier: backend}}
            spec: {selector: {app: ledger}, ports: [{name: metrics, port: 8080}]}
            """;

    private const string Runtime = """
        go_goroutines 20
        go_gc_cycles_total 7
        process_open_fds 12
        """;

    private const string Queue = $$"""
        queue_depth{namespace="billing",queue="invoices"} 95
        queue_capacity{namespace="billing",queue="invoices"} 100
        queue_oldest_seconds{namespace="billing",queue="invoices"} 600
        queue_info{owner="accounting",version="2.4"} 1
        queue_debug_polls 3
        {{Runtime}}
        """;

    private const string Database = $$"""
        database_lag_seconds{replica="standby"} 120
        database_connections{state="idle"} 4
        {{Runtime}}
        """;

    private static readonly long Start = TimeProvider.System.GetTimestamp();

    public static IReadOnlyList<FakePod> All { get; } =
    [
        CreateCheckout("checkout-0", 10, "stable"),
        CreateCheckout("checkout-1", 11, "stable"),
        CreateCheckout("checkout-2", 12, "canary"),
        new("staging", "checkout-9", 19, "app=checkout,track=stable", FakePort.ForMetrics("metrics", 8080, () => WriteCheckout(0))),
        new("shop", "queue-0", 20, "app=queue,zone=east,component=broker", FakePort.ForMetrics("metrics", 8080, () => Queue)),
        new("shop", "queue-1", 21, "app=queue,zone=west,component=broker", FakePort.ForMetrics("metrics", 8080, () => Queue)),
        new("shop", "ledger-0", 30, "app=ledger,zone=east", FakePort.ForMetrics("metrics", 8080, () => null)),
        new("shop", "ledger-1", 31, "app=ledger,zone=west", FakePort.ForMetrics("metrics", 8080, () => Runtime)),
        new("staging", "database-0", 40, "app=database", FakePort.ForMetrics("metrics", 9187, () => Database)),
        new("staging", "database-1", 41, "app=database", FakePort.ForMetrics("metrics", 9187, () => Database)),
        new("staging", "prober", 50, "app=prober", new FakePort("http", 9115, request => Task.FromResult(WriteProbe(request.Path)))),
    ];

    private static FakePod CreateCheckout(string name, int host, string track) =>
        new(
            "shop",
            name,
            host,
            $"app=checkout,track={track}",
            FakePort.ForMetrics("metrics", 8080, () => WriteCheckout(errorsPerSecond: 5)),
            FakePort.ForMetrics("admin", 8081, () => Runtime)
        );

    private static string WriteCheckout(int errorsPerSecond)
    {
        var seconds = TimeProvider.System.GetElapsedTime(Start).TotalSeconds;
        return string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            checkout_requests_total{code="200",method="POST"} {{10 * seconds}}
            checkout_requests_total{code="500",method="POST"} {{errorsPerSecond * seconds}}
            checkout_duration_seconds_bucket{le="0.1"} {{10 * seconds}}
            checkout_duration_seconds_bucket{le="1.0"} {{10 * seconds}}
            checkout_duration_seconds_bucket{le="5.0"} {{(10 + errorsPerSecond) * seconds}}
            checkout_duration_seconds_bucket{le="+Inf"} {{(10 + errorsPerSecond) * seconds}}
            checkout_duration_seconds_sum {{(1 + (3 * errorsPerSecond)) * seconds}}
            checkout_duration_seconds_count {{(10 + errorsPerSecond) * seconds}}
            checkout_debug_cache_entries{cache="prices"} 40
            {{Runtime}}
            """
        );
    }

    private static string? WriteProbe(string path) =>
        path == "/probe" ? "probe_success 0\nprobe_duration_seconds 0.2\nprobe_http_version 2" : null;
}
