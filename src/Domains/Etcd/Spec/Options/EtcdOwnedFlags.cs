namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>The etcd flags that manifests must not set, because the operator sets them or depends on their defaults.</summary>
internal static class EtcdOwnedFlags
{
    /// <summary>
    /// The reserved flags, each with a hint for the error message. An entry that ends with a dash matches all flags with that prefix.
    /// </summary>
    private static readonly ImmutableArray<(string Pattern, string Advice)> ReservedFlags =
    [
        ("quota-backend-bytes", "use options.quotaBackendBytes instead"),
        ("auto-compaction-", "use options.autoCompaction instead"),
        .. EtcdOptions.NumericOptions.Select(option => (option.Flag, $"use options.{option.Name} instead")),
        ("name", "the operator assigns member names"),
        ("data-dir", "etcd must store its data on the member's volume"),
        ("wal-dir", "etcd must store its data on the member's volume"),
        ("listen-", "the operator sets the listen addresses to match the Services"),
        ("initial-advertise-", "the operator sets the advertised URLs to match the Services"),
        ("initial-cluster", "the operator manages cluster membership"),
        ("advertise-client-urls", "the operator sets the advertised URLs to match the Services"),
        ("discovery", "the operator manages cluster membership"),
        ("force-new-cluster", "forcing a new cluster discards the other members' data"),
        ("strict-reconfig-check", "etcd needs this check to reject membership changes that would break quorum"),
        ("unsafe-", "unsafe flags can cause the loss of acknowledged writes"),
        ("config-file", "a configuration file would override all other flags"),
        ("cert-file", "use spec.tls instead"),
        ("key-file", "use spec.tls instead"),
        ("client-cert-", "use spec.tls instead"),
        ("client-crl-", "use spec.tls instead"),
        ("trusted-ca-file", "use spec.tls instead"),
        ("auto-tls", "use spec.tls instead"),
        ("peer-auto-tls", "use spec.tls instead"),
        ("peer-cert-", "use spec.tls instead"),
        ("peer-client-", "use spec.tls instead"),
        ("peer-crl-file", "use spec.tls instead"),
        ("peer-key-file", "use spec.tls instead"),
        ("peer-trusted-ca-file", "use spec.tls instead"),
        ("logger", "the operator relies on the default log output"),
        ("log-outputs", "the operator relies on the default log output"),
        ("proxy", "etcd in proxy mode is not a cluster member"),
        ("version", "the flag makes etcd exit immediately"),
        ("help", "the flag makes etcd exit immediately"),
    ];

    /// <summary>Returns the suggested fix for a manifest that sets a reserved flag. Returns null if the flag is not reserved.</summary>
    public static string? FindAdviceIfReserved(string flag)
    {
        foreach (var (pattern, advice) in ReservedFlags)
        {
            if (MatchesPattern(flag, pattern))
            {
                return advice;
            }
        }

        return null;
    }

    private static bool MatchesPattern(string flag, string pattern)
    {
        var isPrefix = pattern[^1] == '-' || pattern is "initial-cluster" or "discovery" or "proxy";
        return isPrefix ? flag.StartsWith(pattern, StringComparison.Ordinal) : flag == pattern;
    }
}
