using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The etcd flags that manifests must not set, because the operator sets them or depends on their defaults.</summary>
internal static class EtcdOwnedFlags
{
    /// <summary>
    /// The reserved flags, each with a hint for the error message. An entry that ends with a dash matches all flags with that prefix.
    /// </summary>
    private static readonly ImmutableArray<(string Flag, string Instead)> Owned =
    [
        ("quota-backend-bytes", "give options.quotaBackendBytes"),
        ("auto-compaction-", "give options.autoCompaction"),
        .. EtcdOptions.Numbers.Select(option => (option.Flag, $"give options.{option.Name}")),
        ("name", "members are named by this operator"),
        ("data-dir", "the data is kept where the volume is"),
        ("wal-dir", "the data is kept where the volume is"),
        ("listen-", "members listen where their Services lead"),
        ("initial-advertise-", "members are reached where their Services lead"),
        ("initial-cluster", "membership is this operator's work"),
        ("advertise-client-urls", "members are reached where their Services lead"),
        ("discovery", "membership is this operator's work"),
        ("force-new-cluster", "it throws the other members' data away"),
        ("strict-reconfig-check", "without it etcd would take changes that cost the quorum"),
        ("unsafe-", "it gives up data that was acknowledged"),
        ("config-file", "it would overrule every other flag"),
        ("cert-file", "give spec.tls"),
        ("key-file", "give spec.tls"),
        ("client-cert-", "give spec.tls"),
        ("client-crl-", "give spec.tls"),
        ("trusted-ca-file", "give spec.tls"),
        ("auto-tls", "give spec.tls"),
        ("peer-auto-tls", "give spec.tls"),
        ("peer-cert-", "give spec.tls"),
        ("peer-client-", "give spec.tls"),
        ("peer-crl-file", "give spec.tls"),
        ("peer-key-file", "give spec.tls"),
        ("peer-trusted-ca-file", "give spec.tls"),
        ("logger", "the log is read by this operator"),
        ("log-outputs", "the log is read by this operator"),
        ("proxy", "a proxy is no member"),
        ("version", "it ends etcd at once"),
        ("help", "it ends etcd at once"),
    ];

    /// <summary>Returns the error message hint for a reserved flag, or null if a manifest may set the flag.</summary>
    public static string? Instead(string flag) =>
        Owned.Where(owned => IsOwned(flag, owned.Flag)).Select(owned => owned.Instead).FirstOrDefault();

    private static bool IsOwned(string flag, string owned) =>
        owned[^1] == '-'
            ? flag.StartsWith(owned, StringComparison.Ordinal)
            : flag == owned || (owned is "initial-cluster" or "discovery" or "proxy" && flag.StartsWith(owned, StringComparison.Ordinal));
}
