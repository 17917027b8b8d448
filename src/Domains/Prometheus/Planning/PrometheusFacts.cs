using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// The recorded observation of one reconcile pass, together with the states that <c>PrometheusModel</c> predicts for the next pass.
/// Manifests and configurations are omitted, because they are large and may contain secrets.
/// </summary>
/// <param name="Seen">
/// The observed state of each item, such as a StatefulSet, pod or PVC, keyed by name. Items that do not exist have no entry.
/// </param>
/// <param name="Possible">
/// The states that each item can have in the next observation. These include the current state and the state after the planned step. They
/// also include any state that the item can reach without operator action.
/// </param>
/// <param name="Plan">The plan that was computed from this observation.</param>
public sealed record PrometheusFacts(
    ImmutableSortedDictionary<string, string> Seen,
    ImmutableSortedDictionary<string, ImmutableSortedSet<string>> Possible,
    RecordedPlan Plan
)
{
    // Without operator action, the simulated Prometheus reaches a stable state within this number of rounds.
    private const int Rounds = 100;

    /// <summary>The reason why the plan does not reach the desired state, or null if it does.</summary>
    public Blocker? PlanStop { get; init; }

    internal static PrometheusFacts Capture(
        PrometheusDesired desired,
        PrometheusLive live,
        Decision<ServerStep> decision,
        PrometheusHashes hashes
    )
    {
        var model = new PrometheusModel(desired, hashes);
        List<PrometheusLive> starts = decision is Decision<ServerStep>.Act { Step: var step } ? [live, model.Apply(live, step)] : [live];
        var possible = starts.SelectMany(start => PassParts.AndAfter(start, model.Advance, Rounds)).Select(Parts).ToList();
        var names = possible.SelectMany(parts => parts.Keys).Distinct();
        var plan = PrometheusForecast.Follow(desired, live, hashes);
        return new(
            Parts(live),
            names.ToImmutableSortedDictionary(
                name => name,
                name =>
                    possible.Select(parts => parts.GetValueOrDefault(name, PassParts.Nothing)).ToImmutableSortedSet(StringComparer.Ordinal),
                StringComparer.Ordinal
            ),
            new($"{desired.Commit} {hashes.Desired(desired)} {live.Rendered.Files?.Digest}", [.. plan.Steps.Select(step => step.Sentence)])
        )
        {
            PlanStop = plan.Stop,
        };
    }

    private static ImmutableSortedDictionary<string, string> Parts(PrometheusLive live)
    {
        var parts = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        Add("Service", live.ServiceHash);
        Add(
            "rules",
            live.RuleDigests.Any(digest => digest is not null) ? string.Join(' ', live.RuleDigests.Select(digest => digest ?? "-")) : null
        );
        Add("confirmed", live.Confirmed?.Digest);
        Add("rejected", live.Rejected?.Digest);
        Add("reached", live.Reached);
        Add("held", live.Held is null ? null : "a change");
        Add("approval", live.Approval == ApprovalLive.None ? null : live.Approval.Write());
        foreach (var shard in live.Shards)
        {
            Add($"{shard.Index} configuration", shard.ConfigurationDigest);
            Add(
                $"{shard.Index} StatefulSet",
                shard.Set is { } set
                    ? string.Create(
                        CultureInfo.InvariantCulture,
                        $"{(set.Terminating ? PassParts.Going : "")}{set.Replicas} of {set.TemplateHash} {set.Hash}"
                    )
                    : null
            );
            foreach (var replica in shard.Replicas)
            {
                Add($"{shard.Index}-{replica.Ordinal} pod", $"{(replica.Terminating ? PassParts.Going : "")}{replica.TemplateHash}");

                // Vendor builds append a suffix to the version after a plus sign.
                Add(
                    $"{shard.Index}-{replica.Ordinal} answers",
                    replica.Process() is { } server
                        ? $"{server.Version.Split('+')[0]} with {(server.IsAssumed ? "what nobody can ask" : server.ConfigurationDigest)}"
                        : null
                );
            }

            // PVCs can be attributed to a shard only through its StatefulSet.
            foreach (var claim in shard.Set is null ? [] : shard.Claims)
            {
                Add(string.Create(CultureInfo.InvariantCulture, $"{shard.Index}-{claim.Ordinal} claim"), claim.Size.ToString());
            }
        }

        return parts.ToImmutable();

        void Add(string part, string? value)
        {
            if (value is not null)
            {
                parts[part] = value;
            }
        }
    }
}
