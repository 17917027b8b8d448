namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Parses a member's boot ConfigMap, which contains environment variables that etcd reads at every container start.</summary>
public static class EtcdBoot
{
    public const string InitialClusterKey = "ETCD_INITIAL_CLUSTER";
    public const string StateKey = "ETCD_INITIAL_CLUSTER_STATE";
    public const string TokenKey = "ETCD_INITIAL_CLUSTER_TOKEN";

    public static string FormatSingleMember(EtcdNames names, int index, bool encrypted = false) =>
        $"{names.GetMemberName(index)}={names.GetPeerUrl(index, encrypted)}";

    public static BootLive ParseConfigMap(EtcdNames names, int index, IDictionary<string, string>? variables)
    {
        var initialCluster = GetVariableOrEmpty(variables, InitialClusterKey);
        var listsOnlyItself =
            initialCluster == FormatSingleMember(names, index) || initialCluster == FormatSingleMember(names, index, encrypted: true);
        var isSealed = GetVariableOrEmpty(variables, StateKey) == "existing" && listsOnlyItself;
        var clusterToken = GetVariableOrEmpty(variables, TokenKey);
        return new(isSealed, initialCluster) { Token = string.IsNullOrEmpty(clusterToken) ? null : clusterToken };
    }

    private static string GetVariableOrEmpty(IDictionary<string, string>? variables, string name) =>
        variables is not null && variables.TryGetValue(name, out var value) ? value : "";
}
