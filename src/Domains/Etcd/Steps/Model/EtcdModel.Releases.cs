namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>Models etcd's rules for clusters with mixed versions (server/etcdserver/version/monitor.go).</summary>
public sealed partial record EtcdModel
{
    /// <summary>The first etcd 3.x minor version that reports its storage version and can convert its data for a downgrade.</summary>
    private const int FirstMinorWithDowngrade = 6;

    /// <param name="targetVersion">The target version, or null to cancel the downgrade.</param>
    internal static EtcdLive WithDowngradeTarget(EtcdLive live, EtcdVersion? targetVersion) =>
        live with
        {
            Members = [.. live.Members.Select(member => WithDowngradeTargetIfSupported(member, targetVersion))],
        };

    private static MemberLive WithDowngradeTargetIfSupported(MemberLive member, EtcdVersion? targetVersion)
    {
        if (MemberHealth.GetStatus(member) is { } status && MemberHealth.GetVersion(member) is { Minor: >= FirstMinorWithDowngrade })
        {
            return member with { Endpoint = new EndpointLive.Reachable(status with { DowngradeTarget = targetVersion?.FirstOfMinor }) };
        }

        return member;
    }

    /// <summary>
    /// Returns the etcd cluster version. During a downgrade, this is the downgrade target. Otherwise it is the lowest minor version that
    /// any member runs. Returns null if any member's version is unknown, because that version might be the lowest.
    /// </summary>
    private static EtcdVersion? FindClusterVersion(EtcdLive live)
    {
        var members = live.Members.Where(member => member.Entry is not null).ToArray();
        var versions = members.Select(MemberHealth.GetVersion).OfType<EtcdVersion>().ToArray();
        var areAllKnown = versions.Length > 0 && versions.Length == members.Length;
        if (!areAllKnown)
        {
            return null;
        }

        return FindDowngradeTarget(live) ?? versions.Min().FirstOfMinor;
    }

    private static EtcdVersion? FindDowngradeTarget(EtcdLive live) =>
        live
            .Members.Select(member => MemberHealth.GetStatus(member)?.DowngradeTarget)
            .FirstOrDefault(targetVersion => targetVersion is not null);

    private static EtcdVersion? FindMaxStorageVersion(EtcdLive live) =>
        live.Members.Max(member => MemberHealth.GetStatus(member)?.StorageVersion);

    /// <summary>
    /// Returns whether the member can start. etcd cannot start on data from a newer minor version, and a new member cannot join during a
    /// downgrade (allowedVersionRange in server/etcdserver/cluster_util.go).
    /// </summary>
    private bool IsVersionAllowedToStart(EtcdLive live, MemberLive member)
    {
        if (FindMaxStorageVersion(live) is not { } storageVersion)
        {
            return true;
        }

        var isDataTooNew = storageVersion.HasNewerMinorThan(GetImageVersion(live, member.Pod?.Image));
        var joinsDuringDowngrade = member.Entry is { Started: false } && FindDowngradeTarget(live) is not null;
        return !isDataTooNew && !joinsDuringDowngrade;
    }

    /// <summary>
    /// Adds the storage version and downgrade target to the status of a newly started member. If no other member responds, the storage
    /// version may still be the previous minor version. etcd raises the storage version once it knows the versions of all members.
    /// </summary>
    private static EndpointStatus WithStorageVersion(EtcdLive live, EndpointStatus status, EtcdVersion version)
    {
        if (version is { Major: 3, Minor: < FirstMinorWithDowngrade })
        {
            return status;
        }

        var isNewCluster = live.Record is { ClusterId: null };
        var previousMinorVersion = version.FirstOfMinor with { Minor = version.Minor - 1 };
        var fallbackStorageVersion = isNewCluster ? version.FirstOfMinor : previousMinorVersion;
        return status with
        {
            StorageVersion = FindMaxStorageVersion(live) ?? fallbackStorageVersion,
            DowngradeTarget = FindDowngradeTarget(live),
        };
    }
}
