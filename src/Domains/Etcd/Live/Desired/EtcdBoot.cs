namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>Parses a member's boot ConfigMap, which contains environment variables that etcd reads at every container start.</summary>
public static class EtcdBoot
{
    public const string InitialClusterKey = "ETCD_INITIAL_CLUSTER";
    public const string StateKey = "ETCD_INITIAL_CLUSTER_STATE";
    public const string TokenKey = "ETCD_INITIAL_CLUSTER_TOKEN";

    public static string FormatSingleMember(EtcdNames names, int memberIndex, bool encrypted = false) =>
        $"{names.GetMemberName(memberIndex)}={names.GetPeerUrl(memberIndex, encrypted)}";

    public static BootLive ParseConfigMap(EtcdNames names, int memberIndex, IDictionary<string, string>? variables)
    {
        var initialCluster = GetVariableOrEmpty(variables, InitialClusterKey);
        var listsOnlyItself =
            initialCluster == FormatSingleMember(names, memberIndex)
            || initialCluster == FormatSingleMember(names, memberIndex, encrypted: true);
        var isSealed = GetVariableOrEmpty(variables, StateKey) == "existing" && listsOnlyItself;
        var clusterToken = GetVariableOrEmpty(variables, TokenKey);
        return new(isSealed, initialCluster) { Token = string.IsNullOrEmpty(clusterToken) ? null : clusterToken };
    }

    private static string GetVariableOrEmpty(IDictionary<string, string>? variables, string name) =>
        variables is not null && variables.TryGetValue(name, out var value) ? value : "";
}
