using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using Google.Protobuf;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// Tests that slow queries are not repeated during an alarm. Otherwise, every observation of a large database would be too old to act on.
/// </summary>
[Tier(Tier.Test)]
public sealed class AlarmObservationProcessTests
{
    // The clock advances at every reading, which makes each query appear slow.
    private readonly FakeTimeProvider _time = new() { AutoAdvanceAmount = TimeSpan.FromSeconds(2) };
    private readonly AlarmInspector _inspector = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Long)]
    public async Task Slow_count_of_key_prefixes_is_reused_until_the_alarm_ends()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        await PutAsync(world, "orders/1");
        await SetAlarmAsync(world, AlarmType.Nospace, AlarmRequest.Types.AlarmAction.Activate);
        await CompactAsync(world);

        var (first, firstReads) = await ObserveAsync(world, "Range");
        var (second, secondReads) = await ObserveAsync(world, "Range");

        Assert.Equal("100% match orders/*", first.LargestKeyPrefixes);
        Assert.Equal(first.LargestKeyPrefixes, second.LargestKeyPrefixes);
        Assert.True(secondReads < firstReads, $"the observations made {firstReads} and {secondReads} reads");

        await SetAlarmAsync(world, AlarmType.Nospace, AlarmRequest.Types.AlarmAction.Deactivate);
        Assert.Null((await ObserveAsync(world, "Range")).Live.LargestKeyPrefixes);
        await PutAsync(world, "users/1");
        await SetAlarmAsync(world, AlarmType.Nospace, AlarmRequest.Types.AlarmAction.Activate);
        await CompactAsync(world);
        Assert.Equal("50% match orders/*, 50% match users/*", (await ObserveAsync(world, "Range")).Live.LargestKeyPrefixes);
    }

    [Fact]
    public async Task Slow_hash_is_reused_until_the_revision_changes()
    {
        await using var world = await OneMemberWorld.StartSeededAsync();
        await SetAlarmAsync(world, AlarmType.Corrupt, AlarmRequest.Types.AlarmAction.Activate);

        var (first, firstHashes) = await ObserveAsync(world, "HashKV");
        var (second, secondHashes) = await ObserveAsync(world, "HashKV");

        Assert.Equal((1, 0), (firstHashes, secondHashes));
        Assert.Equal(first.Hashes!.ByIndex[0], second.Hashes!.ByIndex[0]);

        // The operator does not observe the cluster while the alarm is disarmed.
        await SetAlarmAsync(world, AlarmType.Corrupt, AlarmRequest.Types.AlarmAction.Deactivate);
        await PutAsync(world, "orders/1");
        await SetAlarmAsync(world, AlarmType.Corrupt, AlarmRequest.Types.AlarmAction.Activate);
        Assert.NotEqual(first.Hashes.ByIndex[0], (await ObserveAsync(world, "HashKV")).Live.Hashes!.ByIndex[0]);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(2, 4, 0)]
    [InlineData(2, 5, 1)]
    [InlineData(0, 0, 1)]
    public async Task Hash_is_reused_only_if_it_was_slow_and_is_recent(int querySeconds, int minutesLater, int expectedHashes)
    {
        _time.AutoAdvanceAmount = TimeSpan.FromSeconds(querySeconds);
        await using var world = await OneMemberWorld.StartSeededAsync();
        await SetAlarmAsync(world, AlarmType.Corrupt, AlarmRequest.Types.AlarmAction.Activate);
        await ObserveAsync(world, "HashKV");

        _time.Advance(TimeSpan.FromMinutes(minutesLater));

        Assert.Equal(expectedHashes, (await ObserveAsync(world, "HashKV")).Calls);
    }

    /// <summary>Inspects the alarms with the test's clock, and counts the inspector's calls of one kind.</summary>
    private async Task<(EtcdLive Live, int Calls)> ObserveAsync(OneMemberWorld world, string call)
    {
        var live = await world.ObserveAsync() with { Hashes = null, LargestKeyPrefixes = null };
        var queries = new MemberQueries(world.Endpoints.ForCluster(OneMemberWorld.Cluster), OneMemberWorld.Names);
        using var calls = new EtcdCalls();
        return (await _inspector.AddAlarmDetailsAsync(live, queries, _time, Token), calls.Of(call));
    }

    private static async Task PutAsync(OneMemberWorld world, string key)
    {
        using var channel = GrpcChannel.ForAddress(world.Seed.ClientUrl);
        await new KV.KVClient(channel).PutAsync(new() { Key = ByteString.CopyFromUtf8(key) }, cancellationToken: Token);
    }

    private static async Task CompactAsync(OneMemberWorld world)
    {
        using var endpoint = world.Seed.Connect();
        await endpoint.CompactAsync(revision: null, Token);
    }

    private static async Task SetAlarmAsync(OneMemberWorld world, AlarmType alarm, AlarmRequest.Types.AlarmAction action)
    {
        using var channel = GrpcChannel.ForAddress(world.Seed.ClientUrl);
        var client = new Maintenance.MaintenanceClient(channel);
        var status = await client.StatusAsync(new(), cancellationToken: Token);
        await client.AlarmAsync(
            new()
            {
                Action = action,
                Alarm = alarm,
                MemberID = status.Header.MemberId,
            },
            cancellationToken: Token
        );
    }
}
