using System.Collections.Immutable;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>The progress of all rollouts is stored in one ConfigMap, which the API server limits to 1 MiB.</summary>
public sealed class RolloutRecordTests : IAsyncLifetime
{
    private const string Key = "platform.rollout";

    private RepositoryRecordsFixture _records = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _records = await RepositoryRecordsFixture.StartAsync();

    public ValueTask DisposeAsync() => _records.DisposeAsync();

    [Fact]
    [Tier(Tier.Long)]
    public async Task Two_rollouts_of_ten_thousand_clusters_survive_a_restart()
    {
        var rollouts = ((string[])["platform", "teams"]).ToDictionary(
            name => $"{name}.rollout",
            name => StartRollout(name, clusters: 10_000)
        );
        Assert.All(rollouts.Values, rollout =>
            Assert.True(RolloutRecord.Write(rollout).Length > 1 << 20, "as text, one alone is too long")
        );
        var before = _records.Open();
        foreach (var (key, rollout) in rollouts)
        {
            Assert.True(await before.WriteOptionalAsync(key, RolloutRecord.Write(rollout), Token));
        }

        foreach (var (key, rollout) in rollouts)
        {
            var read = RolloutRecord.Read((await _records.Open().ReadAsync(key, Token))!);
            Assert.True(rollout.Entries.SequenceEqual(read.Entries), $"{key}: the entries differ");
            Assert.True(RolloutRecord.Write(rollout) == RolloutRecord.Write(read), $"{key}: the records differ");
        }
    }

    /// <summary>The write must fail, so that the operator does not start a change that it would forget after a restart.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Oversized_record_fails_to_write_and_leaves_the_previous_record_intact()
    {
        var records = _records.Open();
        var last = RolloutRecord.Write(StartRollout("platform", clusters: 3));
        await records.WriteOptionalAsync(Key, last, Token);

        await Assert.ThrowsAsync<IOException>(() =>
            records.WriteOptionalAsync(Key, RolloutRecord.Write(StartRollout("platform", clusters: 30_000)), Token)
        );

        Assert.Equal(last, await _records.Open().ReadAsync(Key, Token));
    }

    /// <summary>Users and older operator versions must be able to read the record.</summary>
    [Fact]
    public async Task Small_record_is_stored_as_plain_text()
    {
        var text = RolloutRecord.Write(StartRollout("platform", clusters: 100));

        await _records.Open().WriteOptionalAsync(Key, text, Token);

        var map = await _records.Client.CoreV1.ReadNamespacedConfigMapAsync(
            RepositoryRecordsFixture.Name,
            "default",
            cancellationToken: Token
        );
        Assert.Equal(text, map.Data[Key]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(400)]
    public async Task Truncated_compressed_record_is_treated_as_missing(int charactersLeft)
    {
        var stored = CompactText.Encode(RolloutRecord.Write(StartRollout("platform", clusters: 1_000)));
        var map = new V1ConfigMap
        {
            Metadata = new() { Name = RepositoryRecordsFixture.Name },
            Data = new Dictionary<string, string> { [Key] = stored[..("gzip ".Length + charactersLeft)] },
        };
        await _records.Client.CoreV1.CreateNamespacedConfigMapAsync(map, "default", cancellationToken: Token);

        Assert.Null(await _records.Open().ReadAsync(Key, Token));
    }

    [Fact]
    public async Task Deleted_record_is_rewritten_even_if_it_is_unchanged()
    {
        var time = new FakeTimeProvider();
        var records = _records.Open(time: time);
        var text = RolloutRecord.Write(StartRollout("platform", clusters: 3));
        await records.WriteOptionalAsync(Key, text, Token);
        await _records.Client.CoreV1.DeleteNamespacedConfigMapAsync(RepositoryRecordsFixture.Name, "default", cancellationToken: Token);

        time.Advance(TimeSpan.FromMinutes(5));
        await records.WriteOptionalAsync(Key, text, Token);

        Assert.Equal(text, await _records.Open().ReadAsync(Key, Token));
    }

    /// <summary>
    /// Returns a rollout in which all clusters have started the same edit. Every cluster has a different spec, which compresses badly.
    /// </summary>
    private static Rollout StartRollout(string repository, int clusters)
    {
        var keys = Enumerable
            .Range(0, clusters)
            .Select(number => new ClusterKey("etcd", $"{repository}-{number / 10}", $"orders-{number}"));
        return new()
        {
            Base = new('a', 40),
            SeenRevision = new('b', 40),
            Entries = keys.ToImmutableSortedDictionary(
                key => key,
                key => new RolloutEntry(
                    new('b', 40),
                    Digest(key, "after"),
                    key.Name.EndsWith('0') ? EntryKind.Done : EntryKind.Started,
                    DateTimeOffset.UnixEpoch.AddYears(56)
                )
                {
                    HasFailed = key.Name.EndsWith('1'),
                }
            ),
            PreviousSpecs = keys.ToImmutableSortedDictionary(
                key => key,
                key => ImmutableArray.Create(Digest(key, "long before"), Digest(key, "before"))
            ),
            Changes =
            [
                new(
                    "change",
                    keys.ToImmutableSortedDictionary(key => key, key => new ChangePart(0, ["bbbbbbbb"], [new("version", "0123abcd")]))
                ),
            ],
        };

        static string Digest(ClusterKey key, string when) => ContentDigest.Compute([$"{key}", when]);
    }
}
