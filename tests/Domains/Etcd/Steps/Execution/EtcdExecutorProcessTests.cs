using System.Collections.Immutable;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>Runs each step against the in-process API server. Steps that call etcd use a real member.</summary>
[Tier(Tier.Test)]
public sealed class EtcdExecutorProcessTests
{
    private static readonly EtcdNames Names = OneMemberWorld.Names;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Membership_steps_are_idempotent()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        using var calls = new EtcdCalls();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddLearner(1)));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddLearner(1)));
        Assert.Equal(1, calls.Of("MemberAdd"));

        // etcd refuses to add a second learner or to promote a learner that is behind. These rejections are not step failures.
        Assert.Contains("learner", NotYet(await world.ExecuteAsync(new EtcdStep.AddLearner(2))), StringComparison.Ordinal);
        var learner = (await world.ObserveAsync()).UnknownEntries.Single();

        // Only index 0 has an address that responds, so it stands in for a running learner.
        Assert.Contains("sync", NotYet(await world.ExecuteAsync(new EtcdStep.PromoteLearner(0, learner.Id))), StringComparison.Ordinal);

        Assert.Contains(
            "does not belong to orders-2",
            NotYet(await world.ExecuteAsync(new EtcdStep.RemoveMember(2, learner.Id))),
            StringComparison.Ordinal
        );
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.RemoveMember(1, learner.Id)));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.RemoveMember(1, learner.Id)));
        Assert.Equal(1, calls.Of("MemberRemove"));
        Assert.Single((await world.ObserveAsync()).Membership!.Entries);
    }

    [Fact]
    public async Task Step_based_on_a_stale_observation_is_not_executed()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        using var calls = new EtcdCalls();
        Assert.Contains(
            "old",
            NotYet(await world.ExecuteAsync(new EtcdStep.AddLearner(1), age: TimeSpan.FromSeconds(11))),
            StringComparison.Ordinal
        );
        Assert.Equal(0, calls.Of("MemberAdd"));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddLearner(1), age: TimeSpan.FromSeconds(5)));
    }

    [Fact]
    public async Task New_suspended_cluster_makes_no_API_calls()
    {
        await using var world = await OneMemberWorld.StartAsync();
        var services = new DomainServices(
            world.Client,
            world.Cache,
            OneMemberWorld.Owner,
            Leadership.Unconditional,
            new(),
            TimeProvider.System,
            NullLoggerFactory.Instance
        );
        await using var domain = new ClusterRuntime<EtcdDesired, EtcdLive, EtcdStep>(
            new EtcdDomain(services, world.View, world.Endpoints, world.Observer, world.Executor)
        );
        var before = world.Calls.Mark;

        await LookAsync(suspend: true);
        Assert.Equal([], world.Calls.Since(before));

        // Before it creates a cluster, the operator only reads and sends dry runs.
        await LookAsync(suspend: false);
        Assert.NotEmpty(world.Calls.Since(before));
        Assert.All(world.Calls.Since(before), call => Assert.Matches("^GET |dryRun=All", call));

        Task LookAsync(bool suspend) =>
            domain.ExplainAsync(
                new EtcdClusterManifest(
                    OneMemberWorld.Cluster,
                    new("orders.yaml", 1, 1),
                    "blob",
                    ImmutableSortedDictionary<string, string>.Empty,
                    ImmutableSortedDictionary<string, string>.Empty,
                    world.Desired(1).Spec with
                    {
                        Suspend = suspend,
                    }
                ),
                new("https://git.example/platform.git", "commit"),
                Token
            );
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Steps_make_no_API_calls_without_the_lease()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        var live = await world.ObserveAsync();
        using var calls = new EtcdCalls();
        var before = world.Calls.Mark;
        foreach (
            var step in (EtcdStep[])
                [
                    new EtcdStep.WriteRecord(OneMemberWorld.Record(9), "record"),
                    new EtcdStep.ApplyShared(1),
                    new EtcdStep.AddLearner(1),
                    new EtcdStep.SealMember(0),
                ]
        )
        {
            world.Leadership.Left = 0;
            Assert.Contains("lease", NotYet(await world.ExecuteAsync(step, live)), StringComparison.Ordinal);
        }

        Assert.Equal([], world.Calls.Since(before));
        Assert.Equal(0, calls.Total);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Lease_lost_during_a_step_stops_the_next_write()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        var live = await world.ObserveAsync();
        using var calls = new EtcdCalls();

        // The Lease is held when the step starts but is lost before the write.
        world.Leadership.Left = 1;
        Assert.Contains("lease", NotYet(await world.ExecuteAsync(new EtcdStep.AddLearner(1), live)), StringComparison.Ordinal);
        Assert.Equal(0, calls.Of("MemberAdd"));

        world.Leadership.Left = 1;
        Assert.Contains("lease", NotYet(await world.ExecuteAsync(new EtcdStep.ApplyShared(2), live)), StringComparison.Ordinal);
        var budget = await world.Client.PolicyV1.ListNamespacedPodDisruptionBudgetAsync("default", cancellationToken: Token);
        Assert.DoesNotContain(budget.Items, item => item.Spec.MinAvailable == "2");

        world.Leadership.Left = int.MaxValue;
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddLearner(1)));
    }

    [Fact]
    public async Task Record_write_based_on_a_stale_version_is_rejected()
    {
        await using var world = await OneMemberWorld.StartAsync();
        var before = await world.ObserveAsync();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.WriteRecord(OneMemberWorld.Record(1), "first"), before));
        NotYet(await world.ExecuteAsync(new EtcdStep.WriteRecord(OneMemberWorld.Record(2), "second"), before));
        var written = await world.ObserveAsync();
        Assert.Equal(1, written.Record!.NextIndex);

        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.WriteRecord(OneMemberWorld.Record(3), "third"), written));
        NotYet(await world.ExecuteAsync(new EtcdStep.WriteRecord(OneMemberWorld.Record(4), "fourth"), written));
        Assert.Equal(3, (await world.ObserveAsync()).Record!.NextIndex);
    }

    [Fact]
    public async Task Unmanaged_Service_is_detected_and_not_modified()
    {
        await using var world = await OneMemberWorld.StartAsync();
        await world.Client.CoreV1.CreateNamespacedServiceAsync(
            new V1Service
            {
                Metadata = new V1ObjectMeta { Name = Names.PeerService },
                Spec = new V1ServiceSpec { ClusterIP = "None", Ports = [new V1ServicePort { Name = "theirs", Port = 1 }] },
            },
            "default",
            cancellationToken: Token
        );
        Assert.Contains("not managed", NotYet(await world.ExecuteAsync(new EtcdStep.ApplyShared(1))), StringComparison.Ordinal);
        var service = await world.Client.CoreV1.ReadNamespacedServiceAsync(Names.PeerService, "default", cancellationToken: Token);
        Assert.Equal("theirs", Assert.Single(service.Spec.Ports).Name);

        await world.View.Services.WaitAsync(new("default", Names.PeerService), item => item is not null, Token);
        var live = await world.ObserveAsync();
        Assert.Equal([$"Service/{Names.PeerService}"], live.ForeignObjects);
        Assert.Null(live.Shared.PeerServiceHash);
        Assert.Null(live.SameNamedObject);

        // Other etcd operators give their Service the same name as the cluster.
        var alike = new V1Service
        {
            Metadata = new V1ObjectMeta { Name = Names.Cluster.Name },
            Spec = new V1ServiceSpec { ClusterIP = "None" },
        };
        await world.Client.CoreV1.CreateNamespacedServiceAsync(alike, "default", cancellationToken: Token);
        await world.View.Services.WaitAsync(new("default", Names.Cluster.Name), item => item is not null, Token);
        Assert.Equal($"Service/{Names.Cluster.Name}", (await world.ObserveAsync()).SameNamedObject);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Voter_label_is_added_to_and_removed_from_the_template_and_pod()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddToClientService(0)));
        var live = await world.ObserveAsync();
        var admitted = Assert.Single(live.Members);
        Assert.True(admitted is { StatefulSet.HasVoterRole: true, Pod.HasVoterRole: true });
        Assert.Equal(EtcdRendering.HashStatefulSet(world.Desired(1).GetEffectiveTarget(live), 0), admitted.StatefulSet!.SpecHash);

        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.RemoveFromClientService(0)));
        Assert.True(Assert.Single((await world.ObserveAsync()).Members) is { StatefulSet.HasVoterRole: false, Pod.HasVoterRole: false });
        var pod = await world.Client.CoreV1.ReadNamespacedPodAsync(Names.GetPodName(0), "default", cancellationToken: Token);
        Assert.False(pod.Metadata.Labels.ContainsKey(ObjectLabels.Role));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task StatefulSet_is_deleted_only_if_its_UID_matches()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        NotYet(await world.ExecuteAsync(new EtcdStep.DeleteMember(0, "another-uid")));
        var live = await world.ObserveAsync();
        var uid = Assert.Single(live.Members).StatefulSet!.Uid;
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.DeleteMember(0, uid)));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.DeleteMember(0, uid)));
        Assert.Null(world.View.ConfigMaps.Find("default", Names.GetBootName(0)));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task RestoreMember_recreates_a_sealed_boot_config_and_keeps_the_existing_StatefulSet()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        await world.Client.CoreV1.DeleteNamespacedConfigMapAsync(Names.GetBootName(0), "default", cancellationToken: Token);
        await world.View.ConfigMaps.WaitAsync(new("default", Names.GetBootName(0)), item => item is null, Token);
        var before = Assert.Single((await world.ObserveAsync()).Members).StatefulSet;
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.RestoreMember(0, HasVoterRole: true)));
        var after = Assert.Single((await world.ObserveAsync()).Members);
        Assert.True(after.Boot!.IsSealed);
        Assert.Equal(before, after.StatefulSet);
    }

    private static string NotYet(StepOutcome outcome) => Assert.IsType<StepOutcome.NotYet>(outcome).Reason;
}
