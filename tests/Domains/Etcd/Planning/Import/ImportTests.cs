using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Recovery;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Import;

/// <summary>Tests new clusters that import an externally managed etcd cluster.</summary>
public sealed class ImportTests
{
    private static readonly EtcdDesired Three = EtcdTestStates.Desired(3).Importing();

    /// <summary>The conditions that block an import, each with the expected rule and a fragment of the expected reason.</summary>
    private static readonly Dictionary<string, (EtcdLive Live, string Rule, string Reason)> Hindrances = new()
    {
        ["nobody answers"] = (
            EtcdTestStates.Nothing with
            {
                Import = new([]) { Error = "connection refused" },
            },
            "import-unreachable",
            "connection refused"
        ),
        ["one does not answer"] = (
            EtcdTestStates.Foreign(3).WithForeign(1, m => m with { Endpoint = new EndpointLive.Unreachable(true) }),
            "import-unreachable",
            "no response from shop-1 at http://shop-1.shop:2379"
        ),
        ["another version"] = (
            EtcdTestStates.Foreign(3, "3.5.15"),
            "import-unsuitable",
            "shop-0 runs etcd 3.5.15, but spec.version is 3.5.16"
        ),
        ["a learner"] = (
            Listed(entry => entry with { IsLearner = true }),
            "import-unsuitable",
            "the member at http://shop-0.shop:2380 is still joining"
        ),
        ["one that has never started"] = (Listed(entry => entry with { Name = "" }), "import-unsuitable", "is still joining"),
        ["peers over TLS"] = (Listed(entry => entry with { PeerUrl = "https://shop-0.shop:2380" }), "import-unsuitable", "peer TLS"),
        ["a cluster that another document makes"] = (
            Listed(entry => entry with { PeerUrl = "http://carts-0-0.carts-peers.shop.svc:2380" }),
            "import-unsuitable",
            "etcd/shop/carts"
        ),
        ["an alarm"] = (WithStatus(status => status with { Alarms = ["NOSPACE"] }), "import-unsuitable", "NOSPACE alarm"),
        ["authentication"] = (WithStatus(status => status with { NeedsUser = true }), "import-unsuitable", "authentication enabled"),
        ["authentication that tells nothing"] = (
            EtcdTestStates.Foreign(1).WithForeign(0, m => m with { Endpoint = new EndpointLive.Closed(true) }),
            "import-unsuitable",
            "authentication enabled"
        ),
        ["more data than the quota"] = (WithStatus(status => status with { DbSizeBytes = 3L << 30 }), "import-unsuitable", "stores 3072Mi"),
    };

    public static TheoryData<string> Cases => [.. Hindrances.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Import_is_blocked_until_all_preconditions_are_met(string hindrance)
    {
        var (live, rule, reason) = Hindrances[hindrance];

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(Three, live));

        Assert.Equal(rule, blocked.Cause.Rule);
        Assert.Contains(reason, blocked.Cause.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Rolling_restart_completes_while_a_source_member_is_the_leader()
    {
        var desired = EtcdTestStates.Desired(3).Importing();
        var joined = EtcdTestStates.Until(desired, EtcdTestStates.Foreign(3), live =>
            live.Voters.Count() == 3 && live.Record!.Intent is null
        );
        var changed = desired.Changed(spec => spec with { ImageRepository = "registry.example/etcd" });

        var end = EtcdTestStates.AtRest(changed, joined);

        Assert.IsType<Decision<EtcdStep>.Converged>(EtcdTestStates.Next(changed, end));
        Assert.All(end.Members, member => Assert.Equal(changed.Spec.Image, member.Pod!.Image));
    }

    /// <summary>The restart step refuses to stop a leader while the cluster has another voter.</summary>
    [Fact]
    public void Only_new_member_hands_leadership_back_before_it_restarts()
    {
        var desired = EtcdTestStates.Desired(1).Importing();
        var leading = EtcdTestStates.Until(desired, EtcdTestStates.Foreign(3), live =>
            EtcdPlanner.CreateContext(desired, live).Leader is not null
        );
        var changed = desired.Changed(spec => spec with { ImageRepository = "registry.example/etcd" });

        var restarting = EtcdTestStates.Until(changed, leading, live =>
            EtcdTestStates.Next(changed, live) is Decision<EtcdStep>.Act { Step: EtcdStep.UpdateMember }
        );

        Assert.NotNull(EtcdPlanner.CreateContext(changed, restarting).ForeignLeader);
        Assert.IsType<Decision<EtcdStep>.Converged>(EtcdTestStates.Next(changed, EtcdTestStates.AtRest(changed, restarting)));
    }

    /// <summary>Under write load, the member that is queried last reports the highest Raft index.</summary>
    [Fact]
    public void Leadership_moves_to_the_planned_member_although_raft_indexes_differ_slightly()
    {
        var live = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(3), seen =>
            EtcdTestStates.Next(Three, seen) is Decision<EtcdStep>.Act { Step: EtcdStep.TakeLeadership }
        );
        var status = MemberHealth.GetStatus(live.Members[2])!;
        var ahead = live.With(2, m => m with { Endpoint = new EndpointLive.Reachable(status with { RaftIndex = status.RaftIndex + 2 }) });

        var step = Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(Three, ahead)).Step;

        Assert.Equal("move leadership from shop-0 to orders-0", step.Describe(ahead).Sentence);
    }

    [Fact]
    public void New_members_join_before_source_members_leave_and_the_leader_leaves_last()
    {
        var steps = Steps(Three, EtcdTestStates.Foreign(3), out var end);

        Assert.Equal(
            [
                "add member orders-0 as a learner",
                "promote orders-0 to a voting member",
                "add member orders-1 as a learner",
                "promote orders-1 to a voting member",
                "add member orders-2 as a learner",
                "promote orders-2 to a voting member",
                "remove shop-1",
                "remove shop-2",
                "move leadership from shop-0 to orders-0",
                "remove shop-0",
            ],
            steps.Where(step => step is IGatedStep).Select(step => step.Describe(EtcdTestStates.Foreign(3)).Sentence.Split(',')[0])
        );
        Assert.Equal((ulong?)0xf, end.Record!.ClusterId);
        Assert.Null(end.Record.Import);
        Assert.Null(end.Import);
        Assert.Equal(["orders-0", "orders-1", "orders-2"], end.Membership!.Entries.Select(entry => entry.Name).Order());
        Assert.DoesNotContain(steps, step => step is EtcdStep.StartSeed);

        // After the import, the cluster behaves like any other cluster, whether or not the manifest keeps the import setting.
        Assert.IsType<Decision<EtcdStep>.Converged>(EtcdTestStates.Next(Three, end));
        Assert.All(Steps(EtcdTestStates.Desired(3), end, out _), step => Assert.IsType<EtcdStep.WriteRecord>(step));
    }

    [Fact]
    public void Initial_cluster_of_a_new_member_includes_all_source_members()
    {
        var start = Steps(Three, EtcdTestStates.Foreign(2), out _).OfType<EtcdStep.StartMember>().First();

        var boot = EtcdRendering.RenderJoiningBoot(Three.ToTarget(), start.Index, start.InitialCluster, "incarnation-1");

        Assert.Equal(
            "orders-0=http://orders-0-0.orders-peers.default.svc:2380,shop-0=http://shop-0.shop:2380,shop-1=http://shop-1.shop:2380",
            boot.Data[EtcdBoot.InitialClusterKey]
        );
    }

    [Fact]
    public void New_member_index_skips_names_used_by_source_members()
    {
        var live = EtcdTestStates.Foreign(1).WithForeign(0, m => m with { Member = m.Member with { Name = "orders-4" } });

        Assert.Equal(5, Steps(Three, live, out _).OfType<EtcdStep.AddLearner>().First().Index);
    }

    [Fact]
    public void Import_continues_only_while_the_manifest_requests_it()
    {
        var joining = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(3), live => live.Voters.Any() && live.Record!.Intent is null);
        var from = Three.Spec.ImportFrom! with { Endpoint = "http://payments.team-b.svc:2379" };
        EtcdDesired[] withoutIt =
        [
            EtcdTestStates.Desired(3),
            Three with
            {
                Source = Three.Source with { Spec = Three.Spec with { ImportFrom = from } },
            },
            EtcdDesired.FromRecord(EtcdTestStates.Orders, Three.Owner, Three.Repository, joining.Record!, wasSuspended: false, "")!,
        ];

        foreach (var desired in withoutIt)
        {
            var held = EtcdTestStates.AtRest(desired, joining);

            Assert.Equal((joining.Membership, joining.Members.Length), (held.Membership, held.Members.Length));
            var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(desired, held));
            Assert.Equal("import-not-asked", blocked.Cause.Rule);
            Assert.Contains(EtcdTestStates.Shop.Endpoint, blocked.Cause.Remediation, StringComparison.Ordinal);

            Steps(Three, held, out var end);
            Assert.Null(end.Record!.Import);
            Assert.Equal(3, end.Membership!.Entries.Length);
        }
    }

    [Fact]
    public void Import_forged_in_the_record_does_not_open_the_peer_port()
    {
        var running = EtcdTestStates.Running(3) with
        {
            NetworkPolicy = new(EtcdRendering.HashNetworkPolicy(EtcdTestStates.Desired(3).ToTarget())),
        };
        var forged = running with
        {
            Record = running.Record! with
            {
                Import = new(EtcdTestStates.Shop, [new(0xf0, "shop-0", "http://shop-0:2380", "http://shop-0:2379")]),
            },
        };

        Assert.NotNull(PeersAllowed(EtcdTestStates.Desired(3).GetEffectiveTarget(forged)));
        Assert.DoesNotContain(Steps(EtcdTestStates.Desired(3), forged, out _), step => step is not EtcdStep.WriteRecord);
    }

    [Fact]
    public void Import_is_blocked_if_another_operator_manages_the_source_members()
    {
        var joining = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(3), live => live.Voters.Any() && live.Record!.Intent is null);
        var managed = joining with
        {
            Membership = joining.Membership! with
            {
                Entries = joining.Membership.Entries.SetItem(
                    0,
                    joining.Membership.Entries[0] with
                    {
                        PeerUrl = "http://carts-0-0.carts-peers.shop.svc:2380",
                    }
                ),
            },
        };

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(Three, managed));

        Assert.Equal("import-unsuitable", blocked.Cause.Rule);
        Assert.Contains("etcd/shop/carts", blocked.Cause.Reason, StringComparison.Ordinal);
    }

    /// <summary>The pull request plan reports the missing information as a warning and does not block the merge.</summary>
    [Fact]
    public void Plan_for_an_unmerged_import_warns_that_the_source_was_not_queried()
    {
        var plan = EtcdForecast.ComputePlan(Three, EtcdTestStates.Nothing with { Import = new([]) { IsQueriedAfterMerge = true } });

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Contains(EtcdTestStates.Shop.Endpoint, Assert.Single(plan.Steps).Sentence, StringComparison.Ordinal);
        Assert.Contains("repositories.allow.importFrom", Assert.Single(plan.NotChecked), StringComparison.Ordinal);
    }

    [Fact]
    public void Tombstone_during_an_import_returns_the_cluster_to_the_source_members()
    {
        var joined = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(3), live => live.Voters.Count() == 2);
        joined = EtcdModel.WithLeaderId(joined, joined.Voters.First().Entry!.Id);
        var undone = Three with { Tombstone = joined.Record!.Incarnation };

        var steps = Steps(undone, joined, out var end);

        Assert.Equal(["shop-0", "shop-1", "shop-2"], joined.ForeignVoters.Select(m => m.Member.Name));
        Assert.DoesNotContain(steps, step => step is EtcdStep.RemoveForeignMember or EtcdStep.AddLearner);
        Assert.Equal(2, steps.Count(step => step is EtcdStep.RemoveMember));
        Assert.Contains(steps, step => step is EtcdStep.HandBackLeadership);
        Assert.DoesNotContain(end.Members, member => member.StatefulSet is not null);
        Assert.NotNull(end.Record!.Deleted);

        // If the tombstone is removed, the operator repeats the import instead of creating an empty cluster.
        Steps(Three with { NewIncarnation = "incarnation-2" }, EtcdTestStates.Foreign(3) with { Record = end.Record }, out var again);
        Assert.Equal((3, (ulong?)0xf), (again.Voters.Count(), again.Record!.ClusterId));
    }

    [Fact]
    public void Version_change_is_deferred_until_the_import_completes()
    {
        var joining = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(3), live => live.Voters.Any());

        var steps = Steps(EtcdTestStates.Desired(3, version: "3.5.30").Importing(), joining, out var end);

        Assert.True(
            steps.FindIndex(step => step is EtcdStep.UpdateMember) > steps.FindLastIndex(step => step is EtcdStep.RemoveForeignMember)
        );
        Assert.Equal("3.5.30", end.Record!.Accepted!.Spec.Version.ToString());
    }

    [Fact]
    public void Import_into_an_existing_cluster_is_rejected()
    {
        var refused = Assert.IsType<Decision<EtcdStep>.Refused>(EtcdTestStates.Next(Three, EtcdTestStates.Running(3)));

        Assert.Equal("import-into-existing", refused.Cause.Rule);
    }

    [Fact]
    public void Unconfirmed_removal_of_a_source_member_blocks_the_import_until_approved()
    {
        var joined = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(1), live => live.Voters.Any() && live.IsSettled);
        var removed = joined with { Membership = joined.Membership!.WithoutMember(joined.ForeignVoters[0].Id), Import = new([]) };
        removed = EtcdTestStates.AtRest(Three, EtcdModel.ElectLeader(removed));

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(Three, removed));
        Assert.Equal("departure-unconfirmed", blocked.Cause.Rule);

        Steps(Three with { Approvals = [RestoreTests.Approval(blocked)] }, removed, out var end);
        Assert.Null(end.Record!.Import);
        Assert.Equal(3, end.Voters.Count());
    }

    [Fact]
    public void Status_reports_import_progress()
    {
        var joining = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(2), live => live.Voters.Count() == 1);
        var leaving = EtcdTestStates.Until(Three, joining, live =>
            live.ForeignVoters.Length == 1 && live.Record!.Import!.Members.Count == 1
        );

        Assert.Equal(
            (
                "3/3 healthy, importing from http://shop.default.svc:2379 (new members joined: 1 of 3)",
                "1 of 3 new members have joined the etcd cluster at http://shop.default.svc:2379. "
                    + "Original members still to be removed: shop-0, shop-1"
            ),
            Status(joining)
        );
        Assert.Equal(
            (
                "4/4 healthy, importing from http://shop.default.svc:2379 (source members left to remove: 1)",
                "All new members have joined the etcd cluster at http://shop.default.svc:2379. Original members still to be removed: shop-0"
            ),
            Status(leaving)
        );

        static (string, string) Status(EtcdLive live)
        {
            var report = EtcdReport.Create(Three, live, new Decision<EtcdStep>.Progress(WaitKind.Clearance, "a step"), null);
            return (report.Summary, report.Conditions.Single(condition => condition.Type == "TakenOver").Message);
        }
    }

    [Fact]
    public void Peer_port_is_unrestricted_only_during_the_import()
    {
        var joining = EtcdTestStates.Until(Three, EtcdTestStates.Foreign(1), live => live.Record is not null);

        Assert.Null(PeersAllowed(Three.GetEffectiveTarget(joining)));
        Assert.NotNull(PeersAllowed(Three.GetEffectiveTarget(EtcdTestStates.Running(3))));
    }

    private static object? PeersAllowed(EtcdTarget desired) => EtcdRendering.RenderNetworkPolicy(desired).Spec.Ingress[0].FromProperty;

    private static EtcdLive Listed(Func<MemberEntry, MemberEntry> change) =>
        EtcdTestStates.Foreign(1) is { Membership: { } list } live
            ? live with
            {
                Membership = list with { Entries = [change(list.Entries[0])] },
            }
            : throw new InvalidOperationException("It has a list");

    private static EtcdLive WithStatus(Func<EndpointStatus, EndpointStatus> change) =>
        EtcdTestStates.Foreign(1).WithForeign(0, m => m with { Endpoint = new EndpointLive.Reachable(change(m.Status!)) });

    private static List<EtcdStep> Steps(EtcdDesired desired, EtcdLive live, out EtcdLive end) => RestoreTests.Steps(desired, live, out end);
}
