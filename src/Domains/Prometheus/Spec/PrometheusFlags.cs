using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// The command-line flags of Prometheus and the Thanos sidecar. The files <c>flags.txt</c> and <c>thanos-flags.txt</c> document where the
/// flag lists come from.
/// </summary>
internal static class PrometheusFlags
{
    private static readonly string[] ServerOnlyPrefixes = ["alertmanager.", "query.", "rules.", "storage.remote.read-", "storage.tsdb."];

    public static readonly ProgramFlags Prometheus = new("Prometheus", typeof(PrometheusFlags), "prometheus-flags.txt");
    public static readonly ProgramFlags Sidecar = new("Thanos", typeof(PrometheusFlags), "thanos-flags.txt");

    /// <summary>
    /// Returns true if a flag is valid only in server mode, according to <c>--help</c>. An agent fails to start if the flag is set.
    /// </summary>
    public static bool IsServerOnly(string name) => ServerOnlyPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns true if a flag is valid only in agent mode. A server fails to start if the flag is set.</summary>
    public static bool IsAgentOnly(string name) => Prometheus.FindFlagType(name) == "agent";
}
