using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>The inputs of a decision that the engine adds to every domain's observation.</summary>
public abstract record LiveState
{
    public ImmutableArray<DriftFact> Drifts { get; init; } = [];

    /// <summary>The obstacle to accepting a manifest that needs new pods. Null if there is none.</summary>
    public PodCheck? PodCheck { get; init; }

    [JsonIgnore]
    public ImmutableArray<Refusal> Refusals { get; init; } = [];

    /// <summary>The repository's policy. Set only if the manifest was read from Kubernetes, where it may have been edited.</summary>
    [JsonIgnore]
    public ManifestPolicy? Policy { get; init; }

    /// <summary>The stored manifest's violations of the <see cref="Policy"/>.</summary>
    [JsonIgnore]
    public PolicyViolations? Violations { get; init; }

    /// <summary>True in a simulation that must reach the steps of a change that is on hold because of its review.</summary>
    [JsonIgnore]
    public bool IgnoresReview { get; init; }

    /// <summary>Lists the members that should serve clients, but do not. No plan for such a cluster is fully checked.</summary>
    public abstract IEnumerable<string> ListDownMembers();

    /// <summary>Lists the members that are running but unresponsive.</summary>
    public virtual IEnumerable<string> ListUnresponsiveMembers() => [];

    /// <summary>Returns the time until the next timer expires, such as the wait for a stable cluster. Null if no timer runs.</summary>
    public virtual TimeSpan? GetNextTimeout() => null;

    /// <summary>Returns true if a blocked cluster must be observed as often as a cluster that waits for an expected event.</summary>
    public virtual bool NeedsPolling() => false;

    /// <summary>Lists the passwords with which clients can log in now.</summary>
    public virtual IEnumerable<UserPassword> ListPasswords() => [];

    /// <summary>Returns null unless the pod was observed to run the newest manifest, but with the hashes of another one.</summary>
    public MatchingPod? FindMatchingPod(string? podUid) =>
        Drifts.FirstOrDefault(fact => fact.MatchingPod is { } pod && pod.Uid == podUid)?.MatchingPod;
}
