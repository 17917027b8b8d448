using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// The recorded observation of one reconcile pass, together with the states that the model predicts for the next pass. Manifests and
/// configurations are omitted, because they are large and may contain secrets.
/// </summary>
/// <param name="Seen">
/// The observed state of each item, such as a StatefulSet, pod or PVC, keyed by name. Items that do not exist have no entry.
/// </param>
/// <param name="Possible">
/// The states that each item can have in the next observation. These include the current state and the state after the planned step. They
/// also include any state that the item can reach without operator action.
/// </param>
public sealed record ServerFacts(
    ImmutableSortedDictionary<string, string> Seen,
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> Possible,
    RecordedPlan Plan
)
{
    // Without operator action, the simulated cluster reaches a stable state within this number of rounds.
    private const int MaxRounds = 100;

    /// <summary>The reason why the plan does not reach the desired state, or null if it does.</summary>
    public Blocker? PlanStop { get; init; }

    internal static ServerFacts Capture<TLive>(
        ServerModel<TLive> model,
        TLive live,
        Decision<ServerStep> decision,
        Func<TLive, ImmutableSortedDictionary<string, string>> listItems,
        RecordedPlan plan
    )
        where TLive : ServersLive
    {
        List<TLive> initialStates = decision is Decision<ServerStep>.Act { Step: var step } ? [live, model.Apply(live, step)] : [live];
        var possibleStates = initialStates
            .SelectMany(start => PassParts.SimulateIdleStates(start, model.Advance, MaxRounds))
            .Select(listItems)
            .ToList();
        var names = possibleStates.SelectMany(items => items.Keys).Distinct();
        return new(listItems(live), names.ToImmutableSortedDictionary(name => name, ListStates, StringComparer.Ordinal), plan);

        ImmutableSortedSet<string> ListStates(string name) =>
            possibleStates.Select(items => items.GetValueOrDefault(name, PassParts.Nothing)).ToImmutableSortedSet(StringComparer.Ordinal);
    }

    internal static ImmutableSortedDictionary<string, string> ListItemStates(
        ServersLive live,
        Func<ReplicaLive, string?> describeLoaded,
        string? rules
    )
    {
        var items = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        Add("Service", live.ServiceHash);
        Add("rules", rules);
        Add("confirmed", live.Confirmed?.Digest);
        Add("rejected", live.Rejected?.Digest);
        Add("reached", live.ReachedHash);
        Add("held", live.HeldChange is null ? null : "a change");
        Add("approval", live.Approval == ApprovalLive.None ? null : live.Approval.Serialize());
        foreach (var shard in live.Shards)
        {
            Add($"{shard.Index} configuration", shard.ConfigurationDigest);
            foreach (var replica in shard.Replicas)
            {
                Add($"{shard.Index}-{replica.Ordinal} pod", $"{GetTerminatingPrefix(replica.Terminating)}{replica.TemplateHash}");
                if (replica.Server is { } server)
                {
                    // Vendor builds append a suffix to the version after a plus sign.
                    var loaded = server.IsAssumed ? "an unverified configuration" : describeLoaded(replica);
                    Add($"{shard.Index}-{replica.Ordinal} answers", $"{server.Version.Split('+')[0]} with {loaded}");
                }
            }

            // PVCs can be attributed to a shard only through its StatefulSet.
            if (shard.Set is { } set)
            {
                Add(
                    $"{shard.Index} StatefulSet",
                    $"{GetTerminatingPrefix(set.Terminating)}{set.Replicas} of {set.TemplateHash} {set.Hash}"
                );
                foreach (var claim in shard.Claims)
                {
                    Add($"{shard.Index}-{claim.Ordinal} claim", claim.Size.ToString());
                }
            }
        }

        return items.ToImmutable();

        static string GetTerminatingPrefix(bool isTerminating) => isTerminating ? PassParts.DeletingPrefix : "";

        void Add(string item, string? value)
        {
            if (value is not null)
            {
                items[item] = value;
            }
        }
    }
}
