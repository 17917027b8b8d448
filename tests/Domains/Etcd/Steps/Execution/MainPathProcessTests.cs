using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>Runs the real observer, planner and executor against a real etcd and the in-process API server.</summary>
[Tier(Tier.Test)]
public sealed class MainPathProcessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Binaries.Newest)]
    [InlineData(Binaries.Old, Traits = [Tier.Trait, Tier.Long])]
    public async Task New_cluster_bootstraps_a_sealed_voter_then_idles_then_adds_a_learner(string release)
    {
        await using var world = await OneMemberWorld.StartAsync(release);
        using var calls = new EtcdCalls();
        var passes = new ConcurrentQueue<ClusterReport>();
        var counts = new ConcurrentQueue<(int Kubernetes, int Etcd)>();
        IClusterControl? control = null;
        control = new ClusterRuntime<EtcdDesired, EtcdLive, EtcdStep>(Domain(world)).CreateControl(OneMemberWorld.Cluster, () =>
        {
            // This callback runs between reconcile passes, when no calls are in progress.
            counts.Enqueue((world.Calls.Mark, calls.Total));
            passes.Enqueue(control!.Report!);
        });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = control.RunAsync(stop.Token);

        Desire(control, world.Desired(1));
        await world.RunSeedAsync();
        await Eventually.TrueAsync(() => control.Report is { Phase: ClusterPhase.Converged }, Story(passes), Token);

        var live = await world.ObserveAsync();
        var member = Assert.Single(live.Members);
        Assert.Equal(live.Membership!.ClusterId, live.Record!.ClusterId);
        Assert.True(member.Boot!.IsSealed);
        Assert.True(member.StatefulSet!.HasVoterRole);
        Assert.True(member.Pod!.HasVoterRole);
        Assert.DoesNotContain(passes, HasFailed);

        // An idle reconcile pass makes no Kubernetes calls and three etcd calls. etcd 3.4 needs another read before the member list.
        var seen = passes.Count;
        await Eventually.TrueAsync(() => passes.Count >= seen + 6, "six more passes", Token);
        var first = counts.ElementAt(seen);
        var last = counts.ElementAt(seen + 5);
        Assert.Equal([], world.Calls.Since(first.Kubernetes).Take(last.Kubernetes - first.Kubernetes));
        Assert.Equal(5 * (world.Version.StartsWith("3.4.", StringComparison.Ordinal) ? 4 : 3), last.Etcd - first.Etcd);

        Desire(control, world.Desired(3));
        await Eventually.TrueAsync(() => world.View.StatefulSets.Find("default", "orders-1") is not null, Story(passes), Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Assert.Equal(1, calls.Of("MemberAdd"));
        var boot = world.View.ConfigMaps.Find("default", "orders-1-boot")!;
        Assert.Equal("existing", boot.Data[EtcdBoot.StateKey]);
        Assert.Equal(
            $"orders-0={OneMemberWorld.Names.GetPeerUrl(0)},orders-1={OneMemberWorld.Names.GetPeerUrl(1)}",
            boot.Data[EtcdBoot.InitialClusterKey]
        );
        var after = await world.ObserveAsync();
        Assert.Equal(
            new MemberEntry(after.Members[1].Entry!.Id, "", OneMemberWorld.Names.GetPeerUrl(1), IsLearner: true),
            after.Members[1].Entry
        );
        Assert.Equal(new EtcdIntent.Add(1), after.Record!.Intent);
        Assert.DoesNotContain(passes, HasFailed);
    }

    private static EtcdDomain Domain(OneMemberWorld world) =>
        new(
            new DomainServices(
                world.Client,
                world.Cache,
                OneMemberWorld.Owner,
                Leadership.Unconditional,
                new ReconcileTiming { Resync = TimeSpan.FromMilliseconds(300) },
                TimeProvider.System,
                NullLoggerFactory.Instance
            ),
            world.View,
            world.Endpoints,
            world.Observer,
            world.Executor
        );

    private static void Desire(IClusterControl control, EtcdDesired desired) =>
        control.SetDesired(
            new EtcdClusterManifest(
                desired.Cluster,
                new(desired.Source.Path, desired.Source.Line, 1),
                desired.Source.BlobId,
                ImmutableSortedDictionary<string, string>.Empty,
                ImmutableSortedDictionary<string, string>.Empty,
                desired.Spec
            ),
            new ManifestRevision(desired.Repository, desired.Commit)
        );

    private static bool HasFailed(ClusterReport report) => report.Blocker?.Kind == ReconcileBlockers.PassFailed;

    private static Func<string> Story(IEnumerable<ClusterReport> passes) =>
        () => string.Join('\n', passes.Select(pass => $"{pass.Phase} {pass.CurrentStep} {pass.Blocker}").Distinct());
}
