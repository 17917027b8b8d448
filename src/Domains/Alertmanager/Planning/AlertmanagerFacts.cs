using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>What a pass over an Alertmanager saw, as it is recorded. Configurations are left out: they hold secrets.</summary>
/// <param name="Desired">Hash of the Alertmanager's own document.</param>
/// <param name="Rendered">Digest of the configuration that the documents result in; null where they result in none.</param>
/// <param name="Plan">The plan for what was seen.</param>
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
    internal static AlertmanagerFacts Capture(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var hash = AlertmanagerRendering.DesiredHash(desired);
        var rendered = live.Rendered.Files?.Digest;
        return new(
            hash,
            rendered,
            live.PublishedDigest,
            live.Confirmed?.Digest,
            live.Rejected?.Digest,
            live.Reached,
            live.Set is null ? null : live.Set with { Arguments = [] },
            [.. live.Replicas.Select(MemberFacts.Capture)],
            new($"{desired.Commit} {hash} {rendered}", [.. AlertmanagerForecast.Follow(desired, live).Steps.Select(step => step.Sentence)])
        );
    }
}

/// <summary>One replica, without what it was asked for its health.</summary>
/// <param name="Peers">The number of replicas that it is connected to, itself included; null where it does not answer.</param>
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
