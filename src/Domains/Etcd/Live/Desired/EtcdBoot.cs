namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Parses a member's boot ConfigMap, which contains environment variables that etcd reads at every container start.</summary>
public static class EtcdBoot
{
    public const string InitialClusterKey = "ETCD_INITIAL_CLUSTER";
    public const string StateKey = "ETCD_INITIAL_CLUSTER_STATE";
    public const string TokenKey = "ETCD_INITIAL_CLUSTER_TOKEN";

    public static string FormatSingleMember(EtcdNames names, int index, bool encrypted = false) =>
        $"{names.GetMemberName(index)}={names.GetPeerUrl(index, encrypted)}";

    public static BootLive Read(EtcdNames names, int index, IDictionary<string, string>? data)
    {
        var initialCluster = GetVariableOrEmpty(data, InitialClusterKey);
        var listsOnlyItself =
            initialCluster == FormatSingleMember(names, index) || initialCluster == FormatSingleMember(names, index, encrypted: true);
        var isSealed = GetVariableOrEmpty(data, StateKey) == "existing" && listsOnlyItself;
        var clusterToken = GetVariableOrEmpty(data, TokenKey);
        return new(isSealed, initialCluster) { Token = string.IsNullOrEmpty(clusterToken) ? null : clusterToken };
    }

    private static string GetVariableOrEmpty(IDictionary<string, string>? variables, string name) =>
        variables is not null && variables.TryGetValue(name, out var value) ? value : "";
}
