using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>
/// Determines whether the operator may call etcd's AuthStatus. The call adds an entry to the Raft log, and every member applies that entry.
/// Releases before 3.4.31 do not know the entry. They panic when they apply it, and again after each restart.
/// </summary>
internal static class AuthStatusSupport
{
    private static readonly EtcdVersion MinVersion = new(3, 5, 0);

    /// <summary>
    /// Returns true if all members, including learners, are known to run etcd 3.5 or later. The image of an unresponsive member is no
    /// proof, because an unfinished upgrade can still be rolled back. <see cref="EtcdRecord.HasAuth"/> counts as proof, so that
    /// permissions can be revoked while a member is down. The exception is a member that is leaving 3.4, because a rebuilt record can have
    /// that flag before the upgrade is complete.
    /// </summary>
    public static bool IsSafe(EtcdLive live) => !HasOldMember(live) && HasProofOfAllMemberVersions(live);

    private static bool HasProofOfAllMemberVersions(EtcdLive live)
    {
        var isUpgradingFrom34 = live.Record?.Intent is EtcdIntent.Update { From: { Major: 3, Minor: 4 } };
        var isProvenByRecord = live.Record is { HasAuth: true } && !isUpgradingFrom34;
        return isProvenByRecord || ListReportedVersions(live).All(version => version is not null);
    }

    /// <summary>Returns true if a member reports etcd 3.4, or if an unresponsive member has an image of that release.</summary>
    public static bool HasOldMember(EtcdLive live) =>
        ListReportedVersions(live)
            .Concat(ListImageVersionsOfUnresponsiveMembers(live))
            .Any(version => version is { } knownVersion && knownVersion < MinVersion);

    public static bool HasNewMember(EtcdLive live) =>
        ListReportedVersions(live).Any(version => version is { } knownVersion && knownVersion >= MinVersion);

    /// <summary>Returns the version of each entry in the etcd member list, or null for a member that reports no version.</summary>
    private static IEnumerable<EtcdVersion?> ListReportedVersions(EtcdLive live)
    {
        var memberVersions = live.Members.Where(member => member.Entry is not null).Select(MemberHealth.GetVersion);
        var foreignVoterVersions = live.ForeignVoters.Select(voter => ParseVersion(voter.Status?.Version));
        var unknownVersions = Enumerable.Repeat<EtcdVersion?>(null, live.UnknownEntries.Length);
        return memberVersions.Concat(foreignVoterVersions).Concat(unknownVersions);
    }

    private static IEnumerable<EtcdVersion?> ListImageVersionsOfUnresponsiveMembers(EtcdLive live) =>
        live
            .Members.Where(member => member.Entry is not null && MemberHealth.GetVersion(member) is null)
            .SelectMany(member => new[] { member.Pod?.Image, member.StatefulSet?.Image })
            .OfType<string>()
            .Select(EtcdImage.ParseImageVersion);

    private static EtcdVersion? ParseVersion(string? text) => EtcdVersion.TryParse(text, out var version) ? version : null;
}
