using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>What one minor release of etcd asks of those who come to it, as its own guides say.</summary>
/// <param name="Floor">The lowest patch of the minor before from which its members may be replaced one by one.</param>
/// <param name="Caveat">A condition that cannot be seen from outside; printed with the plan.</param>
/// <param name="Latest">The last patch that was out when this operator was.</param>
/// <param name="Source">Where that is written.</param>
public sealed record EtcdRelease(int Major, int Minor, EtcdVersion Latest, EtcdVersion Floor, string? Caveat, string Source)
{
    /// <summary>
    /// The lowest patch whose users keep to their permissions when they write, and when they read (CVE-2026-33413, CVE-2026-44283); null
    /// where the minor release cannot say whether authentication is on.
    /// </summary>
    public EtcdVersion? FirstWithAuth { get; init; }

    /// <summary>
    /// The address of etcd's guide for a downgrade to the previous minor. Null if its data cannot be prepared for that. A member goes back
    /// to <see cref="Floor"/> or later, so that it can be upgraded again.
    /// </summary>
    public string? Downgrade { get; init; }

    /// <summary>The lowest whose users keep to them when they watch, too (CVE-2026-73499).</summary>
    public EtcdVersion? FirstWithAuthOfWatches { get; init; }

    /// <summary>Since when its makers mend nothing in it any more, and where they say so; null while they do.</summary>
    public string? EndOfSupport { get; init; }
}

/// <summary>A fault that etcd's makers warn of, and that has been mended.</summary>
/// <param name="Harm">What it does to a cluster.</param>
/// <param name="Source">Where its makers say so.</param>
/// <param name="MendedIn">The first patch of each minor release without it. Others never had it, or are not mended any more.</param>
public sealed record EtcdAdvisory(string Harm, string Source, ImmutableArray<EtcdVersion> MendedIn)
{
    /// <summary>It harms only clusters with TLS.</summary>
    public bool IsOfTls { get; init; }

    /// <summary>Whether a release has the fault.</summary>
    public bool Concerns(EtcdVersion version) => MendedIn.Any(mended => mended.FirstOfMinor == version.FirstOfMinor && version < mended);
}

/// <summary>
/// The minor releases whose rules are known. Members are replaced one by one only between neighbours: etcd promises that a mixed cluster
/// works across one minor and no further. Once every member is new the cluster's version rises, and only a downgrade leads back. Which
/// patches there are: https://pkg.go.dev/go.etcd.io/etcd/server/v3?tab=versions, as of December 2026.
/// </summary>
public static class EtcdReleases
{
    public static readonly ImmutableArray<EtcdRelease> Known =
    [
        new(3, 4, new(3, 4, 45), new(3, 3, 0), null, "https://etcd.io/docs/v3.4/upgrades/upgrade_3_4/")
        {
            EndOfSupport = "June 2026 (https://github.com/etcd-io/etcd/blob/main/CHANGELOG/CHANGELOG-3.4.md)",
        },
        new(
            3,
            5,
            new(3, 5, 36),
            new(3, 4, 0),
            "authentication is not enabled: etcd's records of it differ between 3.4 and 3.5, and members cannot be replaced one by "
                + "one with it",
            "https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/"
        )
        {
            FirstWithAuth = new(3, 5, 30),
            FirstWithAuthOfWatches = new(3, 5, 33),
        },
        // 3.5.26 was the first to keep "zombie members" out of 3.6 (etcd.io/blog/2025/zombie_members_upgrade); the guide asks for more
        // since.
        new(
            3,
            6,
            new(3, 6, 17),
            new(3, 5, 32),
            "the v2 store was never used: 3.6 does not start on what it left behind (etcdutl check v2store tells)",
            "https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/"
        )
        {
            Downgrade = "https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/",
            FirstWithAuth = new(3, 6, 11),
            FirstWithAuthOfWatches = new(3, 6, 14),
        },
        new(3, 7, new(3, 7, 4), new(3, 6, 11), null, "https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/")
        {
            Downgrade = "https://etcd.io/docs/v3.7/downgrades/downgrade_3_7/",
            FirstWithAuth = new(3, 7, 0),
            FirstWithAuthOfWatches = new(3, 7, 1),
        },
    ];

    /// <summary>
    /// For whoever has to choose one: the minor before the newest, which both its makers mend and the next one is reached from.
    /// </summary>
    public static EtcdVersion Recommended => Known[^2].Latest;

    /// <summary>Faults that cost data or service, and that some patches of what is supported still have.</summary>
    private static readonly ImmutableArray<EtcdAdvisory> Advisories =
    [
        new(
            "a member that is defragmented while it takes a snapshot from its leader may damage its data",
            "https://github.com/etcd-io/etcd/pull/20653",
            [new(3, 5, 23), new(3, 6, 5)]
        ),
        new(
            "whoever reaches a member can keep clients out by TLS handshakes that never end",
            "https://github.com/etcd-io/etcd/security/advisories/GHSA-6vch-q96h-7gc3",
            [new(3, 5, 33), new(3, 6, 14), new(3, 7, 1)]
        )
        {
            IsOfTls = true,
        },
    ];

    /// <summary>Releases that their makers warn against, lowest and highest, with the reason.</summary>
    private static readonly ImmutableArray<(EtcdVersion First, EtcdVersion Last, string Reason)> Withdrawn =
    [
        (
            new(3, 5, 0),
            new(3, 5, 2),
            "its members' data may come to differ after a crash (https://etcd.io/docs/v3.5/op-guide/data_corruption/)"
        ),
        (
            new(3, 6, 0),
            new(3, 6, 3),
            "once a member has left that joined as a learner, as all do here, the others crash when they are restarted "
                + "(https://github.com/etcd-io/etcd/issues/20340)"
        ),
    ];

    public static EtcdRelease? Find(EtcdVersion version) =>
        Known.FirstOrDefault(release => (release.Major, release.Minor) == (version.Major, version.Minor));

    /// <summary>Returns the minor release after one; null after the newest.</summary>
    public static EtcdRelease? Next(EtcdRelease release) => Known.SkipWhile(known => known != release).Skip(1).FirstOrDefault();

    /// <summary>Why a release is not to be used; null where it may be.</summary>
    public static string? WithdrawalOf(EtcdVersion version) =>
        Withdrawn.Where(w => w.First <= version && version <= w.Last).Select(w => w.Reason).FirstOrDefault();

    /// <summary>Returns the faults of a release that a cluster has to fear.</summary>
    public static IEnumerable<EtcdAdvisory> AdvisoriesFor(EtcdVersion version, bool hasTls) =>
        Advisories.Where(advisory => advisory.Concerns(version) && (hasTls || !advisory.IsOfTls));
}
