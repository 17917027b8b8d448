namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Who understands whom: replicas discard what comes without their own label, or with another, and those that encrypt understand none that
/// do not.
/// </summary>
/// <param name="Label">Empty before release 0.26, which was the first to have one.</param>
/// <param name="IsAlone">It talks to nobody.</param>
public sealed record GossipGroup(string Label, bool IsEncrypted, bool IsAlone)
{
    private const string LabelFlag = "--cluster.label=";

    /// <summary>Without an address it listens to nobody, which is how prometheus-operator starts one that is alone.</summary>
    private const string ListensToNobody = "--cluster.listen-address=";

    /// <param name="arguments">An Alertmanager's command line.</param>
    public static GossipGroup FromArguments(IEnumerable<string> arguments)
    {
        var all = arguments.ToList();
        return new(
            all.FindLast(argument => argument.StartsWith(LabelFlag, StringComparison.Ordinal))?[LabelFlag.Length..] ?? "",
            all.Exists(argument => argument.StartsWith(ClusterTls.Flag, StringComparison.Ordinal)),
            all.Contains(ListensToNobody)
        );
    }
}
