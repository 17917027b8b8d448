namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// The settings that determine which replicas can gossip with each other. A replica discards messages whose cluster label differs from its
/// own label. Replicas with TLS cannot communicate with replicas without TLS.
/// </summary>
/// <param name="Label">The cluster label. Empty before Alertmanager 0.26, which introduced the label.</param>
/// <param name="IsAlone">True if gossip is disabled.</param>
public sealed record GossipGroup(string Label, bool IsEncrypted, bool IsAlone)
{
    private const string LabelFlag = "--cluster.label=";

    /// <summary>
    /// The argument that disables gossip by setting an empty address. prometheus-operator passes this argument if there is only one
    /// replica.
    /// </summary>
    private const string DisableGossipArgument = "--cluster.listen-address=";

    public static GossipGroup FromArguments(IEnumerable<string> arguments)
    {
        var argumentList = arguments.ToList();
        var labelArgument = argumentList.FindLast(argument => argument.StartsWith(LabelFlag, StringComparison.Ordinal));
        var isEncrypted = argumentList.Exists(argument => argument.StartsWith(ClusterTls.Flag, StringComparison.Ordinal));
        return new(labelArgument?[LabelFlag.Length..] ?? "", isEncrypted, IsAlone: argumentList.Contains(DisableGossipArgument));
    }
}
