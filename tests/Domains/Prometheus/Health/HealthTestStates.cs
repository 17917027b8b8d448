using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Adds health results to the states of <see cref="PrometheusTestStates"/>.</summary>
internal static class HealthTestStates
{
    public static HealthResult Passing(HealthCheck check) => new(check, []) { Working = ["item"] };

    public static HealthResult Failing(HealthCheck check, ProblemState state = ProblemState.Confirmed, string key = "item") =>
        new(check, [new(key, "Failing", $"{key} fails") { State = state }]);

    public static PrometheusLive WithHealth(this PrometheusLive live, int shard, int ordinal, HealthResult result) =>
        live.With(shard, ordinal, replica => replica with { Server = replica.Server! with { Health = [result] } });
}
