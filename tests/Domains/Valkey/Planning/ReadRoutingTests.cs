using GitOpsOperator.Reconcile.Members.Objects;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class ReadRoutingTests
{
    private const string Field = "clientService: {replicasName: reads}";
    private const string Restart = "podLabels: {team: shop}";

    private static readonly ValkeyDesired Reading = Desire(Field);

    [Fact]
    public void Service_is_added_and_removed_without_a_restart()
    {
        var added = Simulate(Reading, Converge(Desire()));
        var removed = Simulate(Desire(), added.End);

        Assert.Equal([1, 2], ListSelected(added.End));
        Assert.Contains(ObjectId.ReplicaService, added.End.Objects.Keys);
        Assert.Empty(ListSelected(removed.End));
        Assert.DoesNotContain(ObjectId.ReplicaService, removed.End.Objects.Keys);
        Assert.DoesNotContain(added.Actions.Concat(removed.Actions), step => step is RestartMember);
    }

    [Fact]
    public void Single_member_cannot_have_the_Service() =>
        Assert.Contains(
            "no replica",
            Assert.Single(Read(Field, "size: 1", "storage: {size: 8Gi}").Findings).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Rolling_restart_always_leaves_a_replica_and_never_selects_a_primary()
    {
        var states = ListStates(Desire(Field, Restart), Converge(Reading));

        Assert.All(states, live => Assert.NotEmpty(ListSelected(live)));
        Assert.All(states, AssertNoPrimaryIsSelected);
        Assert.NotEqual(0, states[^1].Primary.Index);
        Assert.Equal(states[^1].Replicas.Select(member => member.Index), ListSelected(states[^1]));
    }

    [Fact]
    public void Failover_excludes_the_new_primary_first_and_keeps_the_other_readers()
    {
        var live = RunUntil<FailOver>(Reading, LosePrimary(Converge(Reading)));
        var writes = new FailOver(2).ListWrites(live);

        Assert.All(ListStates(Reading, live), AssertNoPrimaryIsSelected);
        Assert.Contains(new Write.SetRoleLabel(2, "Pod", live.Names.GetPod(2), Role: null) { IsOptional = true }, writes);
        Assert.Equal([2], writes.OfType<ValkeyWrite.Disconnect>().Select(write => write.Index));
        Assert.Contains(new ValkeyWrite.Disconnect(1, KeepsReaders: true), new AttachReplica(1).ListWrites(live));
    }

    [Fact]
    public void Previous_primary_loses_all_clients_before_it_serves_reads()
    {
        var live = Converge(Reading)
            .WithMember(1, member => member with { Pod = member.Pod! with { ServesReads = false } })
            .WithServer(1, server => server with { HasStrandedClients = true });

        Assert.Equal(
            [new DisconnectClients(), new RouteReads(1, live.Names.GetMember(1), IsIncluded: true)],
            Simulate(Reading, live).Actions
        );
        Assert.Equal([new ValkeyWrite.Disconnect(1, KeepsReaders: false)], new DisconnectClients().ListWrites(live));
    }

    [Fact]
    public void Replica_without_contact_is_excluded_only_if_that_lasts()
    {
        var live = Converge(Reading).WithServer(1, server => server with { IsLinked = false });

        Assert.Null(ReadRules.Decide(new(Reading, live with { IsSettled = false })));
        Assert.Equal(new Decision<ValkeyStep>.Act(new RouteReads(1, live.Names.GetMember(1), IsIncluded: false)), Reading.Decide(live));
    }

    [Fact]
    public void Manually_labeled_primary_is_excluded_and_keeps_its_clients()
    {
        var live = Converge(Reading).WithMember(0, member => member with { Pod = member.Pod! with { ServesReads = true } });

        Assert.Equal([new RouteReads(0, live.Names.GetMember(0), IsIncluded: false)], Simulate(Reading, live).Actions);
    }

    [Theory]
    [InlineData("size: 2", true)]
    [InlineData("size: 3", false)]
    public void Restart_of_the_only_replica_is_an_outage(string size, bool isOutage)
    {
        var plan = ComputePlan(Desire(Field, size, Restart), Converge(Desire(Field, size)));

        Assert.Equal(isOutage, plan.ListTexts(EffectKind.Outage).Length > 0);
    }

    private static int[] ListSelected(ValkeyLive live) =>
        [.. from member in live.Members where member.Pod is { ServesReads: true } select member.Index];

    private static void AssertNoPrimaryIsSelected(ValkeyLive live) =>
        Assert.DoesNotContain(ListSelected(live), index => live.Slots[index].Server is { IsPrimary: true });

    /// <summary>Lists the state after each write and each wait, until nothing changes any longer.</summary>
    private static List<ValkeyLive> ListStates(ValkeyDesired desired, ValkeyLive start)
    {
        List<ValkeyLive> states = [start];
        while (states is [_] || !ReferenceEquals(states[^1], states[^2]))
        {
            Assert.InRange(states.Count, 1, 500);
            if (desired.Decide(states[^1]) is Decision<ValkeyStep>.Act(var step))
            {
                foreach (var write in step.ListWrites(states[^1]))
                {
                    states.Add(ValkeyModel.PredictAfterWrite(states[^1], write) with { });
                }
            }
            else
            {
                states.Add(ValkeyModel.PredictAfterWait(states[^1]));
            }
        }

        return states;
    }
}
