using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Recognizes the <see cref="EtcdDefaults"/> of an existing member by the hash of its StatefulSet or pod.</summary>
/// <remarks>Older defaults are recognized, so that an operator upgrade causes no drift and, by default, no restart.</remarks>
internal static class MemberDefaults
{
    /// <summary>
    /// Returns the desired state with the defaults that produce the given hash. Returns null if no known defaults produce the hash, for
    /// example because the manifest has changed.
    /// </summary>
    public static EtcdTarget? FindTargetMatchingHash(EtcdTarget desired, int memberIndex, string? specHash, EtcdHashes hashes) =>
        desired
            .Defaults.ListPossibleMemberDefaults()
            .Select(desired.WithDefaults)
            .FirstOrDefault(candidate => hashes.StatefulSet(candidate, memberIndex) == specHash);

    /// <summary>Renders a member's StatefulSet with the defaults and the trusted CAs with which the operator last applied it.</summary>
    public static V1StatefulSet RenderAsApplied(EtcdTarget desired, int memberIndex, bool isVoter, V1StatefulSet liveStatefulSet)
    {
        var targetWithLiveTrust = desired.WithTrustFrom(liveStatefulSet);
        var appliedTarget = FindTargetMatchingHash(
            targetWithLiveTrust,
            memberIndex,
            liveStatefulSet.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            EtcdHashes.Rendered
        );
        return EtcdRendering.RenderStatefulSet(appliedTarget ?? targetWithLiveTrust, memberIndex, isVoter);
    }

    /// <summary>Returns true if a changed default is the only possible reason why the hash differs from the current hash.</summary>
    public static bool MatchesHashWithAcceptableDefaults(EtcdTarget desired, int memberIndex, string? specHash, EtcdHashes hashes)
    {
        // A pod template can also remove the user IDs. A commit that deletes such a template must restart the members.
        var requiresUserIds = desired.Defaults.AssignsUserIds;
        var candidateDefaults = desired
            .Defaults.ListPossibleMemberDefaults()
            .Where(defaults => defaults.AssignsUserIds || !requiresUserIds);
        return candidateDefaults.Any(defaults => hashes.StatefulSet(desired.WithDefaults(defaults), memberIndex) == specHash);
    }

    /// <summary>Infers <see cref="EtcdRecord.FitsQuota"/> from the members, for a cluster whose record must be rebuilt.</summary>
    public static bool WasAnyRenderedWithFittedQuota(EtcdTarget desired, IEnumerable<MemberLive> members, EtcdHashes hashes)
    {
        var targetWithFittedQuota = desired.WithDefaults(desired.Defaults with { FitsQuota = true });
        foreach (var member in members)
        {
            if (member.StatefulSet is not { } statefulSet)
            {
                continue;
            }

            var matchingTarget = FindTargetMatchingHash(
                targetWithFittedQuota.WithStorageFrom(statefulSet),
                member.Index,
                statefulSet.SpecHash,
                hashes
            );
            var hasCurrentReleaseDefaults = matchingTarget is { Defaults.HasZonePlacement: true };
            if (hasCurrentReleaseDefaults)
            {
                return true;
            }
        }

        return false;
    }
}
