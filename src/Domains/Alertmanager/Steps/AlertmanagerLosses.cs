using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>
/// When silences and what was sent would be forgotten: no volume has them, and no replica that stays would learn them. Pure.
/// </summary>
internal static class AlertmanagerLosses
{
    public static ImmutableArray<DataEffect> Find(AlertmanagerComparison context) =>
        context.Live.Set is not { } set ? [] : [.. set.Claim is null ? OfPods(context) : [], .. OfFirstVolume(context, set)];

    /// <summary>Says how to keep them, or to approve that they go.</summary>
    public static Blocker Needed(AlertmanagerComparison context, ImmutableArray<DataEffect> losses, string digest)
    {
        var approval = ApprovalRules.Needed(context.Desired.Document, losses, digest);
        return new(
            AlertmanagerBlockers.SilencesInPod,
            string.Join(". ", losses.Select(loss => loss.Loss)),
            $"Save the silences (amtool silence query -o json), delete StatefulSet {context.Names.Set}, and import them (amtool silence "
                + $"import) once the new one serves; or put back what was changed. {approval.Remediation}"
        )
        {
            Approval = digest,
        };
    }

    private static IEnumerable<DataEffect> OfPods(AlertmanagerComparison context)
    {
        var pods = context.Live.Replicas;
        if (context.Desired.Replicas == 0)
        {
            if (pods.IsEmpty)
            {
                return [];
            }

            return
            [
                Forgotten(
                    "no replicas",
                    "spec.replicas is 0. The replicas have no volumes, so that silences and what was sent go with them"
                ),
            ];
        }

        // While one change is carried out the name stays the same, and what is approved of another one is not this.
        var wanted = GossipGroup.FromArguments(context.Arguments);
        var runs = pods.Select(replica => replica.Gossip()).FirstOrDefault(group => group != wanted);
        return runs is null
            ? []
            : [Forgotten($"{Label(wanted.Label)}{(wanted.IsEncrypted ? ", encrypted" : "")}", OfAnotherGroup(context, runs, wanted))];
    }

    private static DataEffect Forgotten(string by, string why) => new($"silences in the pods: {by}", "kept", why);

    /// <summary>
    /// Replicas understand only those that have the same label, and that encrypt what they tell each other as they do. If one of these
    /// changes, each learns from its own volume what it knew, and from no other replica.
    /// </summary>
    private static string OfAnotherGroup(AlertmanagerComparison context, GossipGroup runs, GossipGroup wanted)
    {
        if (runs.IsAlone)
        {
            return $"silences and what was sent are known to {context.Names.Pod(0)} alone, which has no volume and no connection to others";
        }

        var why =
            runs.IsEncrypted != wanted.IsEncrypted
                ? $"spec.clusterTLS {(wanted.IsEncrypted ? "begins" : "ends")}, and replicas with it understand none without"
                : $"replicas get {Label(wanted.Label)} instead of {Label(runs.Label)}, and understand none of those that run";
        return $"{why}. They have no volumes, so that silences and what was sent would be forgotten";
    }

    /// <summary>No second replica is made beside one that is alone and gets its first volume, so that none can learn from it.</summary>
    private static IEnumerable<DataEffect> OfFirstVolume(AlertmanagerComparison context, ShardSetLive set)
    {
        var pods = context.Live.Replicas.Where(replica => !replica.Terminating).ToList();
        var isAlone = set.Claim is null
            ? set.Replicas == 1 && pods.Exists(replica => replica.DataInPod)
            : pods is [{ Ordinal: 0 } one] && set.StopsAt(one);
        if (context.Claim is null || context.Desired.Replicas == 0 || !isAlone)
        {
            return [];
        }

        return
        [
            Forgotten(
                "first volume",
                $"{context.Names.Pod(0)} is alone, and silences and what was sent go with its pod when it gets its first volume; with "
                    + "replicas: 2 in a commit before that one, nothing is forgotten"
            ),
        ];
    }

    private static string Label(string label) => label.Length == 0 ? "no cluster label" : $"cluster label '{label}'";
}
