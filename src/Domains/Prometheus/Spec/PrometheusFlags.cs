using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// The command-line flags of Prometheus and the Thanos sidecar. Their sources are documented in <c>flags.txt</c> and
/// <c>thanos-flags.txt</c>.
/// </summary>
internal static class PrometheusFlags
{
    private static readonly string[] OfServers = ["alertmanager.", "query.", "rules.", "storage.remote.read-", "storage.tsdb."];

    public static readonly ProgramFlags Prometheus = new("Prometheus", typeof(PrometheusFlags), "prometheus-flags.txt");
    public static readonly ProgramFlags Sidecar = new("Thanos", typeof(PrometheusFlags), "thanos-flags.txt");

    /// <summary>Returns whether a flag is for server mode only, according to <c>--help</c>. An agent does not start with it.</summary>
    public static bool IsOfServers(string name) => OfServers.Any(start => name.StartsWith(start, StringComparison.Ordinal));

    /// <summary>Returns whether a flag is for agent mode only. A server does not start with it.</summary>
    public static bool IsOfAgents(string name) => Prometheus.TypeOf(name) == "agent";
}
