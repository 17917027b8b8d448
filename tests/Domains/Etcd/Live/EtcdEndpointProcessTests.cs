using System.Diagnostics;
using GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Tests the etcd client against real members of an old release and the newest release.</summary>
[Tier(Tier.Long)]
public sealed class EtcdEndpointProcessTests
{
    public static readonly TheoryData<string> Releases = [Binaries.Old, Binaries.Newest];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Releases))]
    public async Task Member_list_skips_the_quorum_read_only_right_after_the_status_of_a_newer_release(string release)
    {
        await using var member = new EtcdProcess(Binaries.Etcd(release), "m0");
        member.Start("new", $"m0={member.PeerUrl}");
        await member.WaitReadyAsync(Token);
        using var endpoint = member.Connect();
        using var calls = new EtcdCalls();

        var reads = (await endpoint.GetStatusAsync(Token)).Version.StartsWith("3.4.", StringComparison.Ordinal) ? 1 : 0;
        await endpoint.GetMembershipAsync(Token);
        Assert.Equal(reads, calls.Of("Range"));

        await endpoint.GetMembershipAsync(Token);
        Assert.Equal(reads + 1, calls.Of("Range"));
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task Learner_is_added_then_promoted_then_made_leader_and_the_seed_is_removed(string release)
    {
        await using var seed = new EtcdProcess(Binaries.Etcd(release), "m0");
        seed.Start("new", $"m0={seed.PeerUrl}");
        await seed.WaitReadyAsync(Token);
        using var first = seed.Connect();

        await using var second = new EtcdProcess(Binaries.Etcd(release), "m1");
        var added = await first.AddLearnerAsync(second.PeerUrl, Token);
        Assert.Equal(new MemberEntry(added.Id, "", second.PeerUrl, IsLearner: true), added);
        Assert.False(added.Started);

        var twice = await Assert.ThrowsAsync<EtcdCallException>(() => first.AddLearnerAsync(LoopbackPorts.RefusingUrl, Token));
        Assert.Equal(EtcdFailure.Refused, twice.Failure);
        Assert.Contains("too many learner", twice.Detail, StringComparison.Ordinal);
        var unsynced = await Assert.ThrowsAsync<EtcdCallException>(() => first.PromoteAsync(added.Id, Token));
        Assert.Equal(EtcdFailure.Refused, unsynced.Failure);

        second.Start("existing", $"m0={seed.PeerUrl},m1={second.PeerUrl}");
        using var learner = second.Connect();
        await Eventually.SucceedsAsync(async () => Assert.True((await learner.GetStatusAsync(Token)).IsLearner), () => second.Log, Token);
        var refusal = await Assert.ThrowsAsync<EtcdCallException>(() => learner.GetMembershipAsync(Token));
        Assert.Equal(EtcdFailure.Learner, refusal.Failure);

        await Eventually.SucceedsAsync(() => first.PromoteAsync(added.Id, Token), () => second.Log, Token);
        var list = await first.GetMembershipAsync(Token);
        Assert.Equal(2, list.Entries.Length);
        Assert.DoesNotContain(list.Entries, entry => entry.IsLearner || !entry.Started);

        await second.WaitReadyAsync(Token);
        var seedId = (await first.GetStatusAsync(Token)).MemberId;

        // Retry if the members elect a different leader during this check.
        await Eventually.SucceedsAsync(
            async () =>
            {
                if ((await first.GetStatusAsync(Token)).LeaderId == added.Id)
                {
                    await learner.MoveLeaderAsync(seedId, Token);
                }

                var notLeader = await Assert.ThrowsAsync<EtcdCallException>(() => learner.MoveLeaderAsync(added.Id, Token));
                Assert.Equal(EtcdFailure.Refused, notLeader.Failure);
                await first.MoveLeaderAsync(added.Id, Token);
                Assert.Equal(added.Id, (await first.GetStatusAsync(Token)).LeaderId);
            },
            () => second.Log,
            Token
        );

        // Retry until the member is removed. etcd rejects removals just after a promotion, because a peer must first be connected for
        // several seconds.
        await Eventually.SucceedsAsync(
            async () =>
                Assert.Equal(
                    EtcdFailure.NotFound,
                    (await Assert.ThrowsAsync<EtcdCallException>(() => learner.RemoveAsync(seedId, Token))).Failure
                ),
            () => second.Log,
            Token
        );
        Assert.Equal([added.Id], (await learner.GetMembershipAsync(Token)).Entries.Select(entry => entry.Id));
    }

    [Theory, MemberData(nameof(Releases))]
    [Tier(Tier.Test)]
    public async Task Status_reports_the_leader_version_database_size_and_alarms(string release)
    {
        var members = await EtcdProcess.StartClusterAsync(Binaries.Etcd(release), 1, Token);
        await using var member = members[0];
        using var endpoint = member.Connect();

        var before = await endpoint.GetStatusAsync(Token);
        Assert.Equal(before.MemberId, before.LeaderId);
        Assert.Equal(Binaries.Etcd(release), before.Version);
        Assert.False(before.IsLearner);
        Assert.NotEqual(0ul, before.ClusterId);
        Assert.True(before.DbSizeBytes > 0);
        Assert.Empty(before.Alarms);

        await RaiseNoSpaceAsync(member.ClientUrl, before.MemberId);
        Assert.Equal(["NOSPACE"], (await endpoint.GetStatusAsync(Token)).Alarms);
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task Member_without_quorum_returns_status_but_fails_reads_and_member_lists(string release)
    {
        var members = await EtcdProcess.StartClusterAsync(Binaries.Etcd(release), 3, Token);
        await using var first = members[0];
        await using var second = members[1];
        await using var third = members[2];
        await second.SuspendAsync(Token);
        await third.SuspendAsync(Token);
        using var alone = first.Connect(TimeSpan.FromSeconds(1));

        // Retry if the call times out because the test machine is slow.
        await Eventually.SucceedsAsync(
            async () => Assert.False((await alone.GetStatusAsync(Token)).ServesLinearizableReads),
            () => first.Log,
            Token
        );
        await Assert.ThrowsAsync<EtcdCallException>(() => alone.ReadLinearizablyAsync(Token));
        await Assert.ThrowsAsync<EtcdCallException>(() => alone.GetMembershipAsync(Token));

        using var hung = second.Connect(TimeSpan.FromMilliseconds(500));
        var watch = Stopwatch.StartNew();
        var timeout = await Assert.ThrowsAsync<EtcdCallException>(() => hung.GetStatusAsync(Token));
        Assert.Equal(EtcdFailure.TimedOut, timeout.Failure);
        Assert.True(watch.ElapsedMilliseconds >= 400, $"{watch.Elapsed}");

        second.Resume();
        third.Resume();
        await first.WaitReadyAsync(Token);
        using var again = first.Connect();
        Assert.Equal(3, (await again.GetMembershipAsync(Token)).Entries.Length);
    }

    /// <summary>
    /// A member uses its count of active peers to decide whether to reject a new member. The etcd API does not expose this count.
    /// </summary>
    [Theory, MemberData(nameof(Releases))]
    public async Task Active_peers_are_read_from_member_metrics(string release)
    {
        var members = await EtcdProcess.StartClusterAsync(Binaries.Etcd(release), 3, Token);
        await using var first = members[0];
        await using var second = members[1];
        var metrics = $"http://127.0.0.1:{first.MetricsPort}";
        using var endpoints = new EtcdEndpoints(TimeSpan.FromSeconds(2), TimeProvider.System);
        ulong secondId;
        await using (var third = members[2])
        {
            secondId = await IdAsync(second);
            var thirdId = await IdAsync(third);
            await Eventually.SucceedsAsync(() => IsConnectedToAsync(secondId, thirdId), () => first.Log, Token);
        }

        await Eventually.SucceedsAsync(() => IsConnectedToAsync(secondId), () => first.Log, Token);
        Assert.Null(await endpoints.ReadActivePeersAsync(LoopbackPorts.RefusingUrl, Token));

        async Task IsConnectedToAsync(params ulong[] ids) =>
            Assert.True((await endpoints.ReadActivePeersAsync(metrics, Token))?.SetEquals(ids), string.Join(", ", ids));
    }

    private static async Task<ulong> IdAsync(EtcdProcess member)
    {
        using var endpoint = member.Connect();
        return (await endpoint.GetStatusAsync(Token)).MemberId;
    }

    [Fact]
    public async Task Refused_connection_is_unreachable_and_cancellation_is_propagated()
    {
        using var nobody = new EtcdEndpoint(LoopbackPorts.RefusingUrl, TimeSpan.FromSeconds(2), TimeProvider.System);
        var failure = await Assert.ThrowsAsync<EtcdCallException>(() => nobody.GetStatusAsync(Token));
        Assert.Equal(EtcdFailure.Unreachable, failure.Failure);

        using var stop = new CancellationTokenSource();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => nobody.GetStatusAsync(stop.Token));
    }

    [Theory, MemberData(nameof(Releases))]
    public async Task Key_prefixes_with_the_most_keys_are_reported_with_percentages(string release)
    {
        var members = await EtcdProcess.StartClusterAsync(Binaries.Etcd(release), 1, Token);
        await using var member = members[0];
        using var endpoint = member.Connect();
        Assert.Null(await endpoint.DescribeTopPrefixesAsync(Token));

        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress(member.ClientUrl);
        var keys = new Etcdserverpb.KV.KVClient(channel);
        foreach (var (group, count) in new[] { ("/registry/events/shop/", 14), ("/registry/pods/shop/", 4), ("job-", 2), ("\u00ff", 1) })
        {
            for (var number = 0; number < count; number++)
            {
                await keys.PutAsync(new() { Key = Google.Protobuf.ByteString.CopyFromUtf8($"{group}{number}") }, cancellationToken: Token);
            }
        }

        Assert.Equal(
            "70% match /registry/events/*, 20% match /registry/pods/*, 10% match job-*",
            await endpoint.DescribeTopPrefixesAsync(Token)
        );
    }

    private static async Task RaiseNoSpaceAsync(string url, ulong memberId)
    {
        using var channel = Grpc.Net.Client.GrpcChannel.ForAddress(url);
        await new Etcdserverpb.Maintenance.MaintenanceClient(channel).AlarmAsync(
            new()
            {
                Action = Etcdserverpb.AlarmRequest.Types.AlarmAction.Activate,
                Alarm = Etcdserverpb.AlarmType.Nospace,
                MemberID = memberId,
            },
            cancellationToken: Token
        );
    }
}
