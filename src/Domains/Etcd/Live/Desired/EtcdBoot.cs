namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Parses a member's boot ConfigMap, which contains environment variables that etcd reads at every container start.</summary>
public static class EtcdBoot
{
    public const string InitialClusterKey = "ETCD_INITIAL_CLUSTER";
    public const string StateKey = "ETCD_INITIAL_CLUSTER_STATE";
    public const string TokenKey = "ETCD_INITIAL_CLUSTER_TOKEN";

    /// <summary>Returns an <c>ETCD_INITIAL_CLUSTER</c> value that lists only the specified member.</summary>
    public static string Alone(EtcdNames names, int index, bool encrypted = false) =>
        $"{names.Member(index)}={names.PeerUrl(index, encrypted)}";

    public static BootLive Read(EtcdNames names, int index, IDictionary<string, string>? data)
    {
        var initialCluster = Value(InitialClusterKey);
        var isAlone = initialCluster == Alone(names, index) || initialCluster == Alone(names, index, encrypted: true);
        return new(Value(StateKey) == "existing" && isAlone, initialCluster)
        {
            Token = Value(TokenKey) is { Length: > 0 } token ? token : null,
        };

        string Value(string key) => data is not null && data.TryGetValue(key, out var value) ? value : "";
    }
}
