using static GitOpsOperator.Preview.Tests.Installations.ManifestEdit;
using static GitOpsOperator.Preview.Tests.Oracle.EditChoices;
using static GitOpsOperator.Preview.Tests.Oracle.ShopManifests;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Lists valid edits of the rules.</summary>
internal static class RuleEditCatalog
{
    private const string Rules = "spec/groups/0/rules";

    public static IEnumerable<ManifestEdit> List() =>
        [
            .. new[] { CheckoutRules, RecordingRules, PlatformRules }.SelectMany(VaryLabels),
            .. ListLabelEdits(),
            .. ListExpressionEdits(),
            .. ListTuningEdits(),
            .. ListRecordingEdits(),
            Remove(CheckoutRules, $"{Rules}/2"),
            Remove(PlatformRules, $"{Rules}/1"),
            Delete(CheckoutRules),
            Set(CheckoutRules, "spec/groups/0/name", "orders"),
            Move(PlatformRules, $"{Rules}/0", $"{Rules}/3"),
            Set(PlatformRules, $"{Rules}/-", "{alert: QueueEmpty, expr: queue_depth == 0, labels: {severity: warning}}"),
            Set(PlatformRules, $"{Rules}/2/annotations", "{summary: The ledger does not respond.}"),
        ];

    private static IEnumerable<ManifestEdit> ListLabelEdits() =>
        [
            .. Vary(CheckoutRules, $"{Rules}/0/labels/severity", "critcal", "info"),
            .. Vary(CheckoutRules, $"{Rules}/1/labels/severity", "minor", "critical"),
            Set(CheckoutRules, $"{Rules}/2/labels/team", "payment"),
            Set(CheckoutRules, $"{Rules}/2/labels/component", "api"),
            Set(CheckoutRules, $"{Rules}/3/labels/namespace", "payments"),
            Remove(CheckoutRules, $"{Rules}/3/labels/severity"),
            Set(PlatformRules, $"{Rules}/0/labels/team", "data"),
            Set(PlatformRules, $"{Rules}/1/labels/team", "data"),
            Set(PlatformRules, $"{Rules}/2/labels/cluster", "ledger"),
            Set(PlatformRules, $"{Rules}/3/labels/tier", "storage"),
            Remove(PlatformRules, $"{Rules}/4/labels/team"),
            Set(PlatformRules, $"{Rules}/6/labels/severity", "critical"),
        ];

    private static IEnumerable<ManifestEdit> ListExpressionEdits() =>
        [
            .. Vary(
                CheckoutRules,
                $"{Rules}/0/expr",
                """'rate(checkout_request_total{job="checkout",code="500"}[5s]) > 0.1'""",
                """'rate(checkout_requests_total{job="checkouts",code="500"}[5s]) > 0.1'""",
                """'rate(checkout_requests_total{job="checkout",code=~"5.."}[5s]) > 0.1'""",
                """'rate(checkout_requests_total{job="checkout",code="500"}[30s]) > 0.2'""",
                """'sum by (pod) (rate(checkout_requests_total{job="checkout",code="500"}[5s])) > 0.1'"""
            ),
            .. Vary(
                CheckoutRules,
                $"{Rules}/3/expr",
                "'namespace:checkout_errors:rate1m > 0.1'",
                "'namespace:checkout_errors:rate30s > 1'"
            ),
            .. Vary(
                PlatformRules,
                $"{Rules}/0/expr",
                "'queue_depth / on (pod, queue) queue_limit > 0.8'",
                "'queue_depth / on (pod, queue) queue_capacity > 0.9'"
            ),
            .. Vary(PlatformRules, $"{Rules}/3/expr", "'database_lag > 30'", "'max_over_time(database_lag_seconds[30s]) > 30'"),
        ];

    private static IEnumerable<ManifestEdit> ListTuningEdits() =>
        [
            .. Vary(
                CheckoutRules,
                $"{Rules}/2/expr",
                "'histogram_quantile(0.9, sum by (namespace) (rate(checkout_duration_seconds_bucket[30s]))) > 0.5'",
                "'histogram_quantile(0.5, sum by (namespace, le) (rate(checkout_duration_seconds_bucket[30s]))) > 0.5'",
                "'histogram_quantile(0.99, sum by (namespace, le) (rate(checkout_duration_seconds_bucket[30s]))) > 0.5'"
            ),
            .. Vary(
                CheckoutRules,
                $"{Rules}/3/expr",
                "'namespace:checkout_errors:rate30s > 100'",
                "'namespace:checkout_errors:rate30s < 0.1'"
            ),
            .. Vary(PlatformRules, $"{Rules}/0/expr", "'queue_depth / on (pod, queue) queue_capacity > 80'"),
            .. Vary(
                PlatformRules,
                $"{Rules}/3/expr",
                "'database_lag_seconds > 300'",
                "'database_lag_seconds > 60'",
                "'database_lag_seconds > 10'",
                "'database_lag_seconds / 1000 > 30'"
            ),
            .. Vary(PlatformRules, $"{Rules}/2/for", "1h", "10h", "1s"),
            .. Vary(CheckoutRules, $"{Rules}/3/for", "30m", "1s"),
            Set(PlatformRules, $"{Rules}/5/keep_firing_for", "5m"),
            .. Vary(PlatformRules, "spec/groups/0/limit", "1", "100"),
        ];

    private static IEnumerable<ManifestEdit> ListRecordingEdits() =>
        [
            .. Vary(
                RecordingRules,
                $"{Rules}/0/expr",
                """'sum by (namespace, pod) (rate(checkout_requests_total{code="500"}[30s])) / 1000'""",
                """'sum by (namespace, pod) (rate(checkout_debug_cache_entries[30s]))'""",
                """'sum by (namespace, pod) (rate(checkout_requests_total{code=~"5.."}[20s]))'"""
            ),
            .. Vary(
                RecordingRules,
                $"{Rules}/1/expr",
                "'max by (namespace) (pod:checkout_errors:rate30s)'",
                "'stddev by (namespace) (pod:checkout_errors:rate30s) / 100'"
            ),
            Set(RecordingRules, $"{Rules}/0/record", "'pod:checkout_failures:rate30s'"),
            Set(RecordingRules, $"{Rules}/1/record", "'namespace:checkout_failures:rate30s'"),
            Set(RecordingRules, $"{Rules}/2/record", "'namespace:checkout_traffic:rate30s'"),
            Set(RecordingRules, $"{Rules}/0/record", "'pod:failures:rate30s'")
                .ThenSet($"{Rules}/1/expr", "'sum by (namespace) (pod:failures:rate30s)'"),
            Set(RecordingRules, $"{Rules}/0/expr", "'sum by (namespace, pod) (rate(checkout_errors_total[30s]))'"),
            Set(RecordingRules, $"{Rules}/1/expr", "'sum(pod:checkout_errors:rate30s)'"),
            Set(RecordingRules, $"{Rules}/2/expr", "'sum(rate(checkout_requests_total[30s]))'"),
            Set(RecordingRules, $"{Rules}/1/labels", "{source: recording}"),
            Set(RecordingRules, $"{Rules}/-", "{record: 'job:up:sum', expr: 'sum by (job) (up)'}"),
            Remove(RecordingRules, $"{Rules}/0"),
            Remove(RecordingRules, $"{Rules}/2"),
        ];
}
