using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Recovery;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

/// <summary>Tests the loss of the cluster record, both with and without the loss of the members.</summary>
public sealed class LossTests
{
    private static readonly EtcdLive Running = Tokens(EtcdTestStates.Running(3));

    [Fact]
    public void Lost_record_is_rebuilt_from_the_running_members()
    {
        var written = Written(EtcdTestStates.Next(EtcdTestStates.Desired(3), WithDeletedObjects(Running)));

        Assert.Equal(Running.Record! with { LastLogPosition = written.LastLogPosition }, written);
        Assert.IsType<Decision<EtcdStep>.Converged>(
            EtcdTestStates.Next(EtcdTestStates.Desired(3), WithDeletedObjects(Running) with { Record = written })
        );
        Assert.IsType<Decision<EtcdStep>.Progress>(
            EtcdTestStates.Next(EtcdTestStates.Desired(3), WithDeletedObjects(Running) with { IsSettled = false })
        );
    }

    /// <summary>
    /// A difference between Git and the live cluster is a normal change, so the usual snapshot and validation rules apply.
    /// </summary>
    [Fact]
    public void Manifest_change_is_accepted_only_after_the_record_is_rebuilt()
    {
        var desired = EtcdTestStates.Desired(5, version: "3.5.30");
        var written = Written(EtcdTestStates.Next(desired, WithDeletedObjects(Running)));

        Assert.Equal((3, "3.5.16"), (written.Accepted!.Spec.Size, written.Accepted.Spec.Version.ToString()));
        Assert.True(Written(EtcdTestStates.Next(desired, WithDeletedObjects(Running) with { Record = written })).SnapshotDue);
    }

    /// <summary>Deleting the record does not count as an approval.</summary>
    [Theory]
    [InlineData("storage", "storage-change")]
    [InlineData("version", "version-downgrade")]
    [InlineData("tls", "clients-cut-off")]
    public void Rejected_change_stays_rejected_after_the_record_is_rebuilt(string change, string rule)
    {
        var desired = EtcdTestStates.Desired(3);
        var spec = change switch
        {
            "storage" => desired.Spec with { Storage = new MemberStorage.Ephemeral() },
            "version" => desired.Spec with
            {
                Version = new(3, 4, 37),
                ImageRepository = "registry.example/etcd",
                ImageDetails = new("stable", "sha256:1", null),
                Options = new() { ExtraFlags = EtcdOptions.None.ExtraFlags.Add("corrupt-check-time", "1h") },
            },
            _ => desired.Spec with { Tls = new() },
        };
        desired = desired with { Source = desired.Source with { BlobId = change, Spec = spec } };
        Assert.Equal(rule, EtcdTestStates.Next(desired, Running).Blocker?.Rule);

        var written = Written(EtcdTestStates.Next(desired, WithDeletedObjects(Running)));

        Assert.Equal(Running.Record!.Accepted!.Spec, written.Accepted!.Spec);
        Assert.Equal(rule, EtcdTestStates.Next(desired, WithDeletedObjects(Running) with { Record = written }).Blocker?.Rule);
    }

    /// <summary>
    /// If the rebuilt record wrongly showed authentication as disabled, the operator would never disable it on the members.
    /// </summary>
    [Fact]
    public void Record_is_not_rebuilt_while_the_auth_state_is_unknown() =>
        Assert.IsType<Decision<EtcdStep>.Progress>(
            EtcdTestStates.Next(EtcdTestStates.Desired(3), WithDeletedObjects(Tokens(EtcdTestStates.Running(3))) with { Auth = null })
        );

    /// <summary>The seed has index 0. The index of a removed member is not reused while any of its objects remain.</summary>
    [Fact]
    public void Rebuilt_next_index_exceeds_all_existing_member_indexes()
    {
        var later = Tokens(EtcdTestStates.AtRest(EtcdTestStates.Desired(3), EtcdTestStates.Running(3).With(1, m => m.Wiped())));

        Assert.Equal(
            4,
            Written(EtcdTestStates.Next(EtcdTestStates.Desired(3), WithDeletedObjects(later) with { DeletedRecord = null })).NextIndex
        );
    }

    /// <summary>The index of a fully removed member is known only from the status in Git or from the operator's memory.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Rebuilt_record_never_reuses_the_index_of_a_removed_member(bool fromGit)
    {
        var live = EtcdTestStates.Nothing;
        var used = new HashSet<int>();
        foreach (var size in new[] { 3, 5, 1, 2, 1, 4 })
        {
            var desired = EtcdTestStates.Desired(size);
            live = EtcdTestStates.Until(desired, live, seen =>
            {
                used.UnionWith(seen.Members.Select(m => m.Index));
                return false;
            });
            var uid = live.Record!.Incarnation;
            var next = live.Record.NextIndex;
            var deleted = WithDeletedObjects(Tokens(live));

            var written = fromGit
                ? EtcdTestStates.Next(desired with { KnownUid = uid, KnownNextIndex = next }, deleted with { DeletedRecord = null })
                : EtcdTestStates.Next(desired, deleted);

            Assert.Equal(used.Max() + 1, Written(written).NextIndex);
        }
    }

    /// <summary>The status may belong to another incarnation, come from an older operator version, or be forged.</summary>
    [Theory]
    [InlineData("another", 9)]
    [InlineData("incarnation-1", null)]
    [InlineData("incarnation-1", 2)]
    [InlineData("incarnation-1", 999_999)]
    public void Implausible_next_index_in_the_Git_status_is_ignored(string uid, int? next)
    {
        var desired = EtcdTestStates.Desired(3) with { KnownUid = uid, KnownNextIndex = next };

        Assert.Equal(3, Written(EtcdTestStates.Next(desired, WithDeletedObjects(Running) with { DeletedRecord = null })).NextIndex);
    }

    [Fact]
    public void Rebuild_waits_for_the_Git_status_unless_the_operator_remembers_the_record()
    {
        var unread = EtcdTestStates.Desired(3) with { StatusReadError = "the remote does not answer" };

        Assert.IsType<Decision<EtcdStep>.Progress>(EtcdTestStates.Next(unread, WithDeletedObjects(Running) with { DeletedRecord = null }));
        Assert.Equal(3, Written(EtcdTestStates.Next(unread, WithDeletedObjects(Running))).NextIndex);
    }

    /// <summary>
    /// Without a record, the operator does not start the members. They could therefore never form the quorum that a rebuild requires.
    /// </summary>
    [Fact]
    public void Hibernated_cluster_that_lost_its_record_starts_after_approval()
    {
        var sleeping = EtcdTestStates.Desired(3);
        sleeping = sleeping with { Source = sleeping.Source with { BlobId = "asleep", Spec = sleeping.Spec with { Hibernate = true } } };
        var deleted = EtcdTestStates.AtRest(sleeping, EtcdTestStates.Running(3)) with { Record = null, Auth = AuthLive.Untouched };
        var seen = ObservedStateWalk.See(sleeping, deleted);
        var refused = Assert.IsType<Decision<EtcdStep>.Refused>(EtcdTestStates.Next(EtcdTestStates.Desired(3), seen));
        Assert.DoesNotContain("annotation", EtcdTestStates.Next(sleeping, seen).Blocker!.Remediation, StringComparison.Ordinal);
        var approved = EtcdTestStates.Desired(3) with { Approvals = [RestoreTests.Approval(refused)], KnownUid = "incarnation-1" };

        // Members created from a manifest with ephemeral storage would start without their volumes.
        var ephemeral = EtcdTestStates.Next(EtcdTestStates.Desired(3, ephemeral: true) with { Approvals = approved.Approvals }, seen);
        Assert.DoesNotContain("annotation", ephemeral.Blocker!.Remediation, StringComparison.Ordinal);

        var started = ObservedStateWalk.Until(approved, deleted, EtcdTestStates.Hashes, live => live.Record is not null);
        Assert.All(started.Members, member => Assert.False(member.StatefulSet!.HasVoterRole));
        var end = ObservedStateWalk.Until(approved, started, EtcdTestStates.Hashes);

        Assert.Equal([0, 1, 2], end.Voters.Select(voter => voter.Index));
        Assert.Equal(("incarnation-1", 3), (end.Record!.Incarnation, end.Record.NextIndex));
    }

    [Theory]
    [InlineData("orders-5", 5)]
    [InlineData("orders-05", null)]
    [InlineData("orders-+5", null)]
    [InlineData("orders-", null)]
    [InlineData("others-5", null)]
    [InlineData("", null)]
    public void Member_index_is_parsed_from_the_member_name(string name, int? index) =>
        Assert.Equal(index, new EtcdNames(EtcdTestStates.Orders).ParseMemberIndex(name));

    public static TheoryData<string> Doubts => ["silent", "unlisted", "another list", "an unknown member", "without its StatefulSet"];

    [Theory]
    [MemberData(nameof(Doubts))]
    public void Rebuild_requires_approval_if_the_live_state_is_inconsistent(string doubt)
    {
        var live = WithDeletedObjects(
            doubt switch
            {
                "silent" => Running.With(1, m => m.AsUnresponsive()),
                "unlisted" => Running.With(1, m => m.AsUnresponsive() with { Entry = null }) with
                {
                    Membership = Running.Membership!.WithoutMember(Running.Members[1].Entry!.Id),
                },
                "another list" => Running with { DivergentMemberLists = [new(1, null)] },
                "an unknown member" => Running with { UnknownEntries = [new(7, "x", "http://elsewhere:2380", false)] },
                _ => Running.With(1, m => m with { StatefulSet = null }),
            }
        );

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(EtcdTestStates.Desired(3), live));
        Assert.Equal("record-lost", blocked.Cause.Rule);
        var approved = EtcdTestStates.Desired(3) with { Approvals = [blocked.Cause.Remediation.Split('"')[1]] };
        Assert.Equal(Running.Record!.Incarnation, Written(EtcdTestStates.Next(approved, live)).Incarnation);
        Assert.IsType<Decision<EtcdStep>.Blocked>(
            EtcdTestStates.Next(approved, live.With(2, m => m with { Claim = m.Claim! with { Uid = "another" } }))
        );
    }

    [Fact]
    public void Rebuild_is_rejected_for_mixed_incarnations_or_unresponsive_members()
    {
        var two = WithDeletedObjects(Running).With(1, m => m with { Boot = m.Boot! with { Token = "another" } });
        Assert.Equal(
            "leftovers-without-record",
            Assert.IsType<Decision<EtcdStep>.Refused>(EtcdTestStates.Next(EtcdTestStates.Desired(3), two)).Cause.Rule
        );

        var blind = EtcdModel.WithoutMembership(WithDeletedObjects(Running));
        Assert.Equal(
            "leftovers-without-record",
            Assert.IsType<Decision<EtcdStep>.Refused>(EtcdTestStates.Next(EtcdTestStates.Desired(3), blind)).Cause.Rule
        );
    }

    [Fact]
    public void Lost_cluster_remediation_names_the_snapshot_that_the_approval_would_restore()
    {
        var desired = EtcdTestStates.Desired(3) with { KnownUid = "uid-1" };
        desired = desired with { Source = desired.Source with { Spec = desired.Spec with { Restore = new("backups", "a.db") } } };

        var blocker = EtcdTestStates.Next(desired, EtcdTestStates.Nothing).Blocker!;

        Assert.Equal("cluster-lost", blocker.Rule);
        Assert.Contains("a.db on PVC backups", blocker.Remediation, StringComparison.Ordinal);
        Assert.DoesNotContain("empty", blocker.Remediation, StringComparison.Ordinal);
        Assert.DoesNotContain("do not need the data", blocker.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void Approval_to_restore_a_lost_cluster_is_valid_only_for_that_snapshot()
    {
        var approval = ApprovalFor(Restoring(new("backups", "a.db")));

        Assert.IsType<Decision<EtcdStep>.Act>(Approve(Restoring(new("backups", "a.db")), approval));
        Assert.IsType<Decision<EtcdStep>.Blocked>(Approve(Restoring(new("backups", "b.db")), approval));
        Assert.IsType<Decision<EtcdStep>.Blocked>(Approve(Restoring(null), approval));
    }

    /// <summary>Users may set spec.restore and add the approval from the status in the same commit.</summary>
    [Fact]
    public void Approval_without_a_snapshot_also_restores_a_lost_cluster()
    {
        var written = Written(Approve(Restoring(new("backups", "a.db")), ApprovalFor(Restoring(null))));

        Assert.Equal("a.db", Assert.IsType<EtcdIntent.Bootstrap>(written.Intent).From?.File);
    }

    [Fact]
    public void Lost_cluster_remediation_names_the_backup_bucket()
    {
        var desired = Restoring(null);
        var backup = new BackupSettings(new("0 3 * * *"), 2) { Store = new("vault") };
        desired = desired with { Source = desired.Source with { Spec = desired.Spec with { Backup = backup } } };

        var remediation = EtcdTestStates.Next(desired, EtcdTestStates.Nothing).Blocker!.Remediation;

        Assert.Contains("bucket vault", remediation, StringComparison.Ordinal);
        Assert.Contains("spec.restore", remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void Remediation_for_wiped_members_names_the_snapshot_that_remains_in_the_manifest()
    {
        var desired = Restoring(new("backups", "a.db"));
        var live = Running with
        {
            Record = Running.Record! with { Accepted = desired.Source },
            Members = [.. Running.Members.Select(member => member.Wiped())],
        };

        var blocker = EtcdTestStates.Next(desired, EtcdModel.WithoutMembership(live)).Blocker!;

        Assert.Equal("nothing-left", blocker.Rule);
        Assert.EndsWith("a new cluster from a.db on PVC backups (spec.restore)", blocker.Remediation, StringComparison.Ordinal);
    }

    /// <summary>
    /// The namespace was deleted and recreated. The status in Git or the operator's memory shows that the cluster existed.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lost_cluster_is_not_recreated_empty_without_approval(bool fromGit)
    {
        var desired = EtcdTestStates.Desired(3) with { KnownUid = fromGit ? "uid-1" : null };
        var live = EtcdTestStates.Nothing with { DeletedRecord = fromGit ? null : new("uid-1", 3) };

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(desired, live));
        Assert.Equal("cluster-lost", blocked.Cause.Rule);
        Assert.Contains("UID uid-1", blocked.Cause.Reason, StringComparison.Ordinal);
        var approved = desired with { Approvals = [blocked.Cause.Remediation.Split('"')[1]] };
        Assert.IsType<EtcdIntent.Bootstrap>(Written(EtcdTestStates.Next(approved, live)).Intent);
        Assert.IsType<Decision<EtcdStep>.Blocked>(
            EtcdTestStates.Next(approved with { KnownUid = "uid-2" }, live with { DeletedRecord = fromGit ? null : new("uid-2", 3) })
        );
    }

    [Fact]
    public void Bootstrap_waits_while_the_status_branch_is_unreadable()
    {
        var unread = EtcdTestStates.Desired(3) with { StatusReadError = "the remote does not answer" };

        Assert.Matches(
            "status branch.*: the remote does not answer$",
            Assert.IsType<Decision<EtcdStep>.Progress>(EtcdTestStates.Next(unread, EtcdTestStates.Nothing)).Expected
        );
        Assert.IsType<Decision<EtcdStep>.Converged>(EtcdTestStates.Next(unread, EtcdTestStates.Running(3)));
    }

    [Fact]
    public void Cluster_with_only_its_record_left_is_recreated_after_approval()
    {
        var live = Running with { Members = [], Membership = null };
        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(EtcdTestStates.Desired(3), live));
        Assert.Equal("nothing-left", blocked.Cause.Rule);

        var approved = EtcdTestStates.Desired(3) with
        {
            Approvals = [blocked.Cause.Remediation.Split('"')[1]],
            NewIncarnation = "incarnation-2",
        };
        var end = EtcdTestStates.AtRest(approved, live);
        Assert.Equal(("incarnation-2", 3), (end.Record!.Incarnation, end.Members.Length));
    }

    internal static EtcdLive WithDeletedObjects(EtcdLive live) =>
        live with
        {
            Record = null,
            Auth = AuthLive.Untouched,
            RecordVersion = null,
            DeletedRecord = new(live.Record!.Incarnation, live.Record.NextIndex),
        };

    internal static EtcdLive Tokens(EtcdLive live) =>
        live with
        {
            Members = [.. live.Members.Select(m => m with { Boot = m.Boot! with { Token = live.Record!.Incarnation } })],
        };

    private static EtcdDesired Restoring(EtcdRestore? from)
    {
        var desired = EtcdTestStates.Desired(3) with { KnownUid = "uid-1" };
        return desired with { Source = desired.Source with { Spec = desired.Spec with { Restore = from } } };
    }

    private static string ApprovalFor(EtcdDesired desired) =>
        Assert.IsType<BlockerFix.Approve>(Assert.Single(EtcdTestStates.Next(desired, EtcdTestStates.Nothing).Blocker!.Fixes)).Digest;

    private static Decision<EtcdStep> Approve(EtcdDesired desired, string digest) =>
        EtcdTestStates.Next(desired with { Approvals = [digest] }, EtcdTestStates.Nothing);

    private static EtcdRecord Written(Decision<EtcdStep> decision) =>
        Assert.IsType<EtcdStep.WriteRecord>(Assert.IsType<Decision<EtcdStep>.Act>(decision).Step).Record;
}
