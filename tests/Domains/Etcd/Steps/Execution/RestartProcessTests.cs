using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// Tests the final checks before the operator evicts a member's pod. The member must still be a follower, and the disruption budget must
/// allow the eviction. The queried member belongs to a real three-member cluster.
/// </summary>
[Tier(Tier.Long)]
public sealed class RestartProcessTests
{
    private static readonly EtcdStep Restart = new EtcdStep.UpdateMember(0, Version, Version, IsIrreversible: false);

    private static EtcdVersion Version => EtcdVersion.TryParse(Binaries.Etcd(Binaries.Newer), out var version) ? version : default;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public Task Member_that_became_leader_since_the_last_observation_is_not_restarted() =>
        HoldsAsync(
            async (world, leader, _) =>
            {
                world.RespondingProcess = leader;
                var outcome = await world.ExecuteAsync(Restart, await SeenAsFollowerAsync(world));

                Assert.Equal("orders-0 is now the leader", Assert.IsType<StepOutcome.NotYet>(outcome).Reason);
                Assert.Null((await PodAsync(world)).Metadata.DeletionTimestamp);
            }
        );

    [Fact]
    public Task Member_is_not_stopped_if_the_observation_becomes_stale_during_the_update() =>
        HoldsAsync(
            async (world, _, follower) =>
            {
                world.RespondingProcess = follower;
                var time = new FakeTimeProvider();
                var options = new EtcdExecutorOptions { Leadership = new SlowLeadership(time) };
                var executor = new EtcdExecutor(world.Client, world.View, world.Endpoints, options, time);
                var live = await SeenAsFollowerAsync(world);

                var outcome = await executor.ExecuteAsync(world.Desired(1), live, time.GetTimestamp(), Restart, Token);

                Assert.Contains("too old", Assert.IsType<StepOutcome.NotYet>(outcome).Reason, StringComparison.Ordinal);
                Assert.Null((await PodAsync(world)).Metadata.DeletionTimestamp);
            }
        );

    /// <summary>
    /// A node drain may have evicted another member since the observation. The API server checks the budget at the time of the eviction.
    /// </summary>
    [Fact]
    public Task Follower_is_evicted_only_if_the_disruption_budget_allows_it() =>
        HoldsAsync(
            async (world, _, follower) =>
            {
                world.RespondingProcess = follower;
                Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.ApplyShared(2)));
                Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.AddToClientService(0)));
                var outcome = await world.ExecuteAsync(Restart, await SeenAsFollowerAsync(world));
                Assert.Contains("disruption budget", Assert.IsType<StepOutcome.NotYet>(outcome).Reason, StringComparison.Ordinal);
                Assert.Null((await PodAsync(world)).Metadata.DeletionTimestamp);

                // The disruption controller updates the budget asynchronously, so retry until the eviction is allowed.
                Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.ApplyShared(0)));
                StepOutcome allowed;
                do
                {
                    allowed = await world.ExecuteAsync(Restart, await SeenAsFollowerAsync(world));
                } while (allowed is StepOutcome.NotYet { Reason: var reason } && reason.Contains("budget", StringComparison.Ordinal));

                Assert.IsType<StepOutcome.Done>(allowed);
            }
        );

    /// <summary>Returns an observation in which the member is a healthy follower among three voters and its pod is out of date.</summary>
    private static async Task<EtcdLive> SeenAsFollowerAsync(OneMemberWorld world)
    {
        var live = await world.ObserveAsync();
        var member = live.Members.Single();
        var entry = new MemberEntry(
            MemberHealth.GetStatus(member)!.MemberId,
            "orders-0",
            OneMemberWorld.Names.GetPeerUrl(0),
            IsLearner: false
        );
        return live with
        {
            Membership = new(1, [entry, entry with { Id = 1, PeerUrl = "http://a" }, entry with { Id = 2, PeerUrl = "http://b" }]),
            Members =
            [
                member with
                {
                    Entry = entry,
                    Pod = member.Pod! with { SpecHash = "of another rendering" },
                    Endpoint = new EndpointLive.Reachable(
                        MemberHealth.GetStatus(member)! with
                        {
                            LeaderId = 1,
                            ServesLinearizableReads = true,
                        }
                    ),
                },
            ],
        };
    }

    /// <summary>
    /// Runs a test with the leader and a follower of a three-member cluster. Retries a failed test if the leader has changed, because a
    /// brief stall can trigger an election.
    /// </summary>
    private static async Task HoldsAsync(Func<OneMemberWorld, EtcdProcess, EtcdProcess, Task> attempt)
    {
        var members = await EtcdProcess.StartClusterAsync(Binaries.Etcd(Binaries.Newer), 3, Token);
        try
        {
            while (true)
            {
                await using var world = await OneMemberWorld.StartSeededAsync();
                var leader = await LeaderAsync(members);
                try
                {
                    await attempt(world, leader, members.First(member => member != leader));
                    return;
                }
                catch (Exception) when (!Token.IsCancellationRequested)
                {
                    if (await LeaderAsync(members) == leader)
                    {
                        throw;
                    }
                }
            }
        }
        finally
        {
            foreach (var member in members)
            {
                await member.DisposeAsync();
            }
        }
    }

    /// <summary>Waits until all members report the same leader, and returns that leader.</summary>
    private static async Task<EtcdProcess> LeaderAsync(EtcdProcess[] members)
    {
        var seen = await Eventually.ReturnsAsync(
            () => Task.WhenAll(members.Select(StatusAsync)),
            all => all.All(status => status.LeaderId != 0 && status.LeaderId == all[0].LeaderId),
            all => string.Join(", ", all.Select(status => $"{status.MemberId} names {status.LeaderId}")),
            Token
        );
        return members[Array.FindIndex(seen, status => status.MemberId == status.LeaderId)];
    }

    private static async Task<EndpointStatus> StatusAsync(EtcdProcess member)
    {
        using var endpoint = member.Connect();
        return await endpoint.GetStatusAsync(Token);
    }

    private static Task<V1Pod> PodAsync(OneMemberWorld world) =>
        world.Client.CoreV1.ReadNamespacedPodAsync(OneMemberWorld.Names.GetPodName(0), "default", cancellationToken: Token);

    /// <summary>
    /// Lets 4 seconds pass at each leadership check. The step checks twice before it writes the StatefulSet, so the observation exceeds its
    /// limit of 10 seconds only during that write.
    /// </summary>
    private sealed class SlowLeadership(FakeTimeProvider time) : ILeadership
    {
        public bool IsLeader
        {
            get
            {
                time.Advance(TimeSpan.FromSeconds(4));
                return true;
            }
        }
    }
}
