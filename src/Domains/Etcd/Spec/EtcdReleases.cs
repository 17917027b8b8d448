namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The requirements for upgrading to a minor release of etcd, according to that release's upgrade guide.</summary>
/// <param name="Floor">The lowest patch version of the previous minor release that supports a rolling upgrade to this release.</param>
/// <param name="Caveat">
/// An upgrade prerequisite that the operator cannot verify. The operator prints the prerequisite with the plan. Null if the release has no
/// such prerequisite.
/// </param>
/// <param name="Latest">The latest patch version that was available when this operator version was released.</param>
/// <param name="Source">The URL of the upgrade guide.</param>
public sealed record EtcdRelease(int Major, int Minor, EtcdVersion Latest, EtcdVersion Floor, string? Caveat, string Source)
{
    /// <summary>
    /// The lowest patch version that enforces permissions for reads and writes (CVE-2026-33413, CVE-2026-44283). Null if this minor release
    /// of etcd cannot report whether authentication is enabled.
    /// </summary>
    public EtcdVersion? FirstWithAuth { get; init; }

    /// <summary>
    /// The URL of etcd's guide for downgrading to the previous minor release. Null if the release does not support downgrades. The
    /// downgrade's target version must be <see cref="Floor"/> or later, so that the cluster can be upgraded again.
    /// </summary>
    public string? Downgrade { get; init; }

    /// <summary>The lowest patch version that enforces permissions for watches as well as for reads and writes (CVE-2026-73499).</summary>
    public EtcdVersion? FirstWithAuthOfWatches { get; init; }

    /// <summary>The date on which upstream support ended, with a link to the announcement. Null while the release is supported.</summary>
    public string? EndOfSupport { get; init; }
}

/// <summary>A known etcd bug for which a fix is available.</summary>
/// <param name="Impact">The bug's effect on a cluster.</param>
/// <param name="Source">The URL of the upstream advisory or fix.</param>
/// <param name="FixedIn">
/// For each minor release, the first patch version that contains the fix. Unlisted minor releases are unaffected or no longer supported.
/// </param>
public sealed record EtcdAdvisory(string Impact, string Source, ImmutableArray<EtcdVersion> FixedIn)
{
    /// <summary>Whether the bug affects only clusters that use TLS.</summary>
    public bool RequiresTls { get; init; }

    public bool Affects(EtcdVersion version) => FixedIn.Any(fix => fix.FirstOfMinor == version.FirstOfMinor && version < fix);
}

/// <summary>
/// The minor releases of etcd that the operator supports. A rolling upgrade advances by one minor release, because etcd supports no wider
/// version skew. etcd raises the cluster version once the last member is upgraded. From that point, a rollback requires etcd's downgrade
/// procedure. The patch versions are from https://pkg.go.dev/go.etcd.io/etcd/server/v3?tab=versions, as of December 2026.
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
            "authentication must be disabled for this upgrade. etcd 3.4 and 3.5 store authentication data differently, so a "
                + "rolling upgrade is not possible while authentication is enabled",
            "https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/"
        )
        {
            FirstWithAuth = new(3, 5, 30),
            FirstWithAuthOfWatches = new(3, 5, 33),
        },
        // etcd 3.5.26 fixed the "zombie members" that appear after an upgrade to 3.6 (etcd.io/blog/2025/zombie_members_upgrade). The 3.6
        // upgrade guide requires an even newer 3.5 patch version.
        new(
            3,
            6,
            new(3, 6, 17),
            new(3, 5, 32),
            "the v2 store must be empty, because etcd 3.6 does not start if v2 data exists. Run etcdutl check v2store to verify this",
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
    /// The etcd version that error messages and warnings suggest. This is the latest patch of the second-newest minor release. That release
    /// is still supported upstream and can be upgraded directly to the newest minor release.
    /// </summary>
    public static EtcdVersion Recommended => Known[^2].Latest;

    /// <summary>The bugs in supported releases that can cause data loss or an outage.</summary>
    private static readonly ImmutableArray<EtcdAdvisory> Advisories =
    [
        new(
            "A member can corrupt its data if it is defragmented while it receives a snapshot from the leader",
            "https://github.com/etcd-io/etcd/pull/20653",
            [new(3, 5, 23), new(3, 6, 5)]
        ),
        new(
            "An attacker who can reach a member can block clients by opening TLS handshakes that never complete",
            "https://github.com/etcd-io/etcd/security/advisories/GHSA-6vch-q96h-7gc3",
            [new(3, 5, 33), new(3, 6, 14), new(3, 7, 1)]
        )
        {
            RequiresTls = true,
        },
    ];

    /// <summary>The inclusive version ranges that the etcd project advises against, each with the reason.</summary>
    private static readonly ImmutableArray<(EtcdVersion First, EtcdVersion Last, string Reason)> WithdrawnVersionRanges =
    [
        (
            new(3, 5, 0),
            new(3, 5, 2),
            "data can become inconsistent between members after a crash (https://etcd.io/docs/v3.5/op-guide/data_corruption/)"
        ),
        (
            new(3, 6, 0),
            new(3, 6, 3),
            "removing a member that joined as a learner makes the remaining members crash on restart "
                + "(https://github.com/etcd-io/etcd/issues/20340). This bug affects every member that the operator adds"
        ),
    ];

    public static EtcdRelease? Find(EtcdVersion version) =>
        Known.FirstOrDefault(release => (release.Major, release.Minor) == (version.Major, version.Minor));

    public static EtcdRelease? FindNext(EtcdRelease release) => Known.SkipWhile(candidate => candidate != release).Skip(1).FirstOrDefault();

    public static string? FindWithdrawalReason(EtcdVersion version) =>
        WithdrawnVersionRanges
            .Where(range => range.First <= version && version <= range.Last)
            .Select(range => range.Reason)
            .FirstOrDefault();

    public static IEnumerable<EtcdAdvisory> ListAdvisories(EtcdVersion version, bool hasTls) =>
        Advisories.Where(advisory => advisory.Affects(version)).Where(advisory => hasTls || !advisory.RequiresTls);
}
