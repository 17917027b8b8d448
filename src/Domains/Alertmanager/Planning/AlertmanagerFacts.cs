using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>The recorded observation of one reconcile pass. Configurations appear only as digests, because they contain secrets.</summary>
/// <param name="Desired">The hash of the Alertmanager manifest.</param>
/// <param name="Rendered">The digest of the rendered configuration, or null if rendering failed.</param>
/// <param name="Plan">The plan for the observed state.</param>
public sealed record AlertmanagerFacts(
    string Desired,
    string? Rendered,
    string? Published,
    string? Confirmed,
    string? Rejected,
    string? Reached,
    ShardSetLive? Set,
    ImmutableArray<MemberFacts> Members,
    RecordedPlan Plan
)
{
    /// <summary>The reason why the plan does not reach the desired state, or null if it does.</summary>
    public Blocker? PlanStop { get; init; }

    internal static AlertmanagerFacts Capture(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var hash = AlertmanagerRendering.DesiredHash(desired);
        var rendered = live.Rendered.Files?.Digest;
        var plan = AlertmanagerForecast.Follow(desired, live);
        return new(
            hash,
            rendered,
            live.PublishedDigest,
            live.Confirmed?.Digest,
            live.Rejected?.Digest,
            live.Reached,
            live.Set is null ? null : live.Set with { Arguments = [] },
            [.. live.Replicas.Select(MemberFacts.Capture)],
            new($"{desired.Commit} {hash} {rendered}", [.. plan.Steps.Select(step => step.Sentence)])
        )
        {
            PlanStop = plan.Stop,
        };
    }
}

/// <summary>The recorded state of one replica, without the details of its health check.</summary>
/// <param name="Peers">The number of connected replicas, including this replica. Null if the replica does not respond.</param>
public sealed record MemberFacts(
    int Ordinal,
    string? TemplateHash,
    bool Running,
    bool Ready,
    bool Terminating,
    string? Version,
    long? LoadedHash,
    bool? HasSettled,
    int? Peers
)
{
    internal static MemberFacts Capture(ReplicaLive member) =>
        new(
            member.Ordinal,
            member.TemplateHash,
            member.Running,
            member.Ready,
            member.Terminating,
            member.Server?.Version,
            member.Process()?.LoadedHash,
            member.Server?.HasSettled,
            member.Process()?.Peers.Count
        );
}
