using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning;

/// <summary>The record is gone, with its cluster or without it.</summary>
public sealed class LossTests
{
    private static readonly EtcdLive Running = Tokens(Scene.Running(3));

    [Fact]
    public void A_record_that_is_gone_is_written_anew_as_the_members_say()
    {
        var written = Written(Scene.Next(Scene.Desired(3), Gone(Running)));

        Assert.Equal(Running.Record! with { Reached = written.Reached }, written);
        Assert.IsType<Decision<EtcdStep>.Converged>(Scene.Next(Scene.Desired(3), Gone(Running) with { Record = written }));
        Assert.IsType<Decision<EtcdStep>.Progress>(Scene.Next(Scene.Desired(3), Gone(Running) with { Settled = false }));
    }

    /// <summary>What git says otherwise than live is a change like any other, with its snapshot and its rules.</summary>
    [Fact]
    public void What_git_says_by_now_is_accepted_after_that()
    {
        var desired = Scene.Desired(5, version: "3.5.30");
        var written = Written(Scene.Next(desired, Gone(Running)));

        Assert.Equal((3, "3.5.16"), (written.Accepted!.Spec.Size, written.Accepted.Spec.Version.ToString()));
        Assert.True(Written(Scene.Next(desired, Gone(Running) with { Record = written })).SnapshotDue);
    }

    /// <summary>Whoever deletes the record has approved nothing.</summary>
    [Theory]
    [InlineData("storage", "storage-change")]
    [InlineData("version", "version-downgrade")]
    [InlineData("tls", "clients-cut-off")]
    public void What_was_refused_is_refused_after_that(string change, string rule)
    {
        var desired = Scene.Desired(3);
        var spec = change switch
        {
            "storage" => desired.Spec with { Storage = new EtcdStorage.Ephemeral() },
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
        Assert.Equal(rule, Scene.Next(desired, Running).Blocker?.Rule);

        var written = Written(Scene.Next(desired, Gone(Running)));

        Assert.Equal(Running.Record!.Accepted!.Spec, written.Accepted!.Spec);
        Assert.Equal(rule, Scene.Next(desired, Gone(Running) with { Record = written }).Blocker?.Rule);
    }

    /// <summary>A record that says no would have its members ask everybody for a user, for ever.</summary>
    [Fact]
    public void It_is_not_written_anew_before_etcd_says_whether_its_authentication_is_on() =>
        Assert.IsType<Decision<EtcdStep>.Progress>(Scene.Next(Scene.Desired(3), Gone(Tokens(Scene.Running(3))) with { Auth = null }));

    /// <summary>The seed is 0, and the index of a member that has left is not used again where anything of it is left.</summary>
    [Fact]
    public void The_next_index_is_beyond_all_that_are_there()
    {
        var later = Tokens(Scene.AtRest(Scene.Desired(3), Scene.Running(3).With(1, m => m.Wiped())));

        Assert.Equal(4, Written(Scene.Next(Scene.Desired(3), Gone(later) with { RecordGone = null })).NextIndex);
    }

    /// <summary>Of members that were removed nothing is left to tell their index but git's status, or the memory of the operator.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Whatever_a_cluster_has_been_through_no_index_is_given_out_twice(bool fromGit)
    {
        var live = Scene.Nothing;
        var used = new HashSet<int>();
        foreach (var size in new[] { 3, 5, 1, 2, 1, 4 })
        {
            var desired = Scene.Desired(size);
            live = Scene.Until(
                desired,
                live,
                seen =>
                {
                    used.UnionWith(seen.Members.Select(m => m.Index));
                    return false;
                }
            );
            var uid = live.Record!.Incarnation;
            var next = live.Record.NextIndex;
            var gone = Gone(Tokens(live));

            var written = fromGit
                ? Scene.Next(desired with { KnownUid = uid, KnownNextIndex = next }, gone with { RecordGone = null })
                : Scene.Next(desired, gone);

            Assert.Equal(used.Max() + 1, Written(written).NextIndex);
        }
    }

    /// <summary>A status of another life, of an older version or of somebody's own making.</summary>
    [Theory]
    [InlineData("another", 9)]
    [InlineData("incarnation-1", null)]
    [InlineData("incarnation-1", 2)]
    [InlineData("incarnation-1", 999_999)]
    public void What_git_s_status_says_counts_only_where_it_can_be_so(string uid, int? next)
    {
        var desired = Scene.Desired(3) with { KnownUid = uid, KnownNextIndex = next };

        Assert.Equal(3, Written(Scene.Next(desired, Gone(Running) with { RecordGone = null })).NextIndex);
    }

    [Fact]
    public void While_git_s_status_cannot_be_read_the_record_waits_unless_the_operator_remembers_it()
    {
        var unread = Scene.Desired(3) with { StatusUnread = "the remote does not answer" };

        Assert.IsType<Decision<EtcdStep>.Progress>(Scene.Next(unread, Gone(Running) with { RecordGone = null }));
        Assert.Equal(3, Written(Scene.Next(unread, Gone(Running))).NextIndex);
    }

    /// <summary>Nobody starts its members then, so that no quorum could ever say what they are.</summary>
    [Fact]
    public void A_cluster_that_slept_when_its_record_went_is_started_once_that_is_approved()
    {
        var sleeping = Scene.Desired(3);
        sleeping = sleeping with { Source = sleeping.Source with { BlobId = "asleep", Spec = sleeping.Spec with { Hibernate = true } } };
        var gone = Scene.AtRest(sleeping, Scene.Running(3)) with { Record = null, Auth = AuthLive.Untouched };
        var seen = SeenWalk.See(sleeping, gone);
        var refused = Assert.IsType<Decision<EtcdStep>.Refused>(Scene.Next(Scene.Desired(3), seen));
        Assert.DoesNotContain("annotation", Scene.Next(sleeping, seen).Blocker!.Remediation, StringComparison.Ordinal);
        var approved = Scene.Desired(3) with { Approvals = [RestoreTests.Approval(refused)], KnownUid = "incarnation-1" };

        // Made from such a document they would start without their volumes.
        var ephemeral = Scene.Next(Scene.Desired(3, ephemeral: true) with { Approvals = approved.Approvals }, seen);
        Assert.DoesNotContain("annotation", ephemeral.Blocker!.Remediation, StringComparison.Ordinal);

        var started = SeenWalk.Until(approved, gone, Scene.Hashes, live => live.Record is not null);
        Assert.All(started.Members, member => Assert.False(member.StatefulSet!.VoterRole));
        var end = SeenWalk.Until(approved, started, Scene.Hashes);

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
    public void The_name_of_the_next_member_tells_its_index(string name, int? index) =>
        Assert.Equal(index, new EtcdNames(Scene.Orders).IndexOfMember(name));

    public static TheoryData<string> Doubts => ["silent", "unlisted", "another list", "an unknown member", "without its StatefulSet"];

    [Theory]
    [MemberData(nameof(Doubts))]
    public void Where_live_does_not_agree_a_person_says_so(string doubt)
    {
        var live = Gone(
            doubt switch
            {
                "silent" => Running.With(1, m => m.Silent()),
                "unlisted" => Running.With(1, m => m.Silent() with { Entry = null }) with
                {
                    Membership = Running.Membership!.Without(Running.Members[1].Entry!.Id),
                },
                "another list" => Running with { OtherLists = [new(1, null)] },
                "an unknown member" => Running with { UnknownEntries = [new(7, "x", "http://elsewhere:2380", false)] },
                _ => Running.With(1, m => m with { StatefulSet = null }),
            }
        );

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(Scene.Next(Scene.Desired(3), live));
        Assert.Equal("record-lost", blocked.By.Rule);
        var approved = Scene.Desired(3) with { Approvals = [blocked.By.Remediation.Split('"')[1]] };
        Assert.Equal(Running.Record!.Incarnation, Written(Scene.Next(approved, live)).Incarnation);
        Assert.IsType<Decision<EtcdStep>.Blocked>(
            Scene.Next(approved, live.With(2, m => m with { Claim = m.Claim! with { Uid = "another" } }))
        );
    }

    [Fact]
    public void Objects_of_two_lives_or_without_an_answer_are_not_put_together()
    {
        var two = Gone(Running).With(1, m => m with { Boot = m.Boot! with { Token = "another" } });
        Assert.Equal("leftovers-without-record", Assert.IsType<Decision<EtcdStep>.Refused>(Scene.Next(Scene.Desired(3), two)).By.Rule);

        var blind = EtcdModel.Blind(Gone(Running));
        Assert.Equal("leftovers-without-record", Assert.IsType<Decision<EtcdStep>.Refused>(Scene.Next(Scene.Desired(3), blind)).By.Rule);
    }

    /// <summary>Its namespace was deleted and made again, and git's status, or this operator itself, knows that it was there.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Where_a_cluster_was_no_empty_one_is_founded_until_that_is_approved(bool fromGit)
    {
        var desired = Scene.Desired(3) with { KnownUid = fromGit ? "uid-1" : null };
        var live = Scene.Nothing with { RecordGone = fromGit ? null : new("uid-1", 3) };

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(Scene.Next(desired, live));
        Assert.Equal("cluster-lost", blocked.By.Rule);
        Assert.Contains("UID uid-1", blocked.By.Reason, StringComparison.Ordinal);
        var approved = desired with { Approvals = [blocked.By.Remediation.Split('"')[1]] };
        Assert.IsType<EtcdIntent.Bootstrap>(Written(Scene.Next(approved, live)).Intent);
        Assert.IsType<Decision<EtcdStep>.Blocked>(
            Scene.Next(approved with { KnownUid = "uid-2" }, live with { RecordGone = fromGit ? null : new("uid-2", 3) })
        );
    }

    [Fact]
    public void While_it_is_not_known_whether_a_cluster_was_there_none_is_founded()
    {
        var unread = Scene.Desired(3) with { StatusUnread = "the remote does not answer" };

        Assert.Matches(
            "status branch.*: the remote does not answer$",
            Assert.IsType<Decision<EtcdStep>.Progress>(Scene.Next(unread, Scene.Nothing)).Expected
        );
        Assert.IsType<Decision<EtcdStep>.Converged>(Scene.Next(unread, Scene.Running(3)));
    }

    /// <summary>The record is there and nothing else is.</summary>
    [Fact]
    public void Of_a_record_alone_a_new_cluster_begins_once_that_is_approved()
    {
        var live = Running with { Members = [], Membership = null };
        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(Scene.Next(Scene.Desired(3), live));
        Assert.Equal("nothing-left", blocked.By.Rule);

        var approved = Scene.Desired(3) with { Approvals = [blocked.By.Remediation.Split('"')[1]], NewIncarnation = "incarnation-2" };
        var end = Scene.AtRest(approved, live);
        Assert.Equal(("incarnation-2", 3), (end.Record!.Incarnation, end.Members.Length));
    }

    internal static EtcdLive Gone(EtcdLive live) =>
        live with
        {
            Record = null,
            Auth = AuthLive.Untouched,
            RecordVersion = null,
            RecordGone = new(live.Record!.Incarnation, live.Record.NextIndex),
        };

    internal static EtcdLive Tokens(EtcdLive live) =>
        live with
        {
            Members = [.. live.Members.Select(m => m with { Boot = m.Boot! with { Token = live.Record!.Incarnation } })],
        };

    private static EtcdRecord Written(Decision<EtcdStep> decision) =>
        Assert.IsType<EtcdStep.WriteRecord>(Assert.IsType<Decision<EtcdStep>.Act>(decision).Step).Record;
}
