using System.Collections.Concurrent;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Drift.Tests.Cache;

/// <summary>
/// Injects random faults between the cache and the API server, and then compares the cache with a full list. The server uses TLS and keeps
/// only a short history, so it also returns 410 responses of its own.
/// </summary>
[Tier(Tier.Test)]
public sealed class WatchFaultTests
{
    private const int TimesEach = 3;
    private const int HistoryLength = 20;
    private const string Anchor = "anchor";

    private static readonly string[] Expected = ["refused", "500", "410", "429", "broken off", "ended in the middle", "silent"];
    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Cache_misses_no_change_under_random_list_and_watch_faults(int seed)
    {
        var random = new Random(seed);
        var options = new ApiServerOptions { HistoryLimit = HistoryLength, BookmarkInterval = TimeSpan.FromMilliseconds(50) };
        await using var server = await ApiServer.StartAsync(options, Token);
        using var writer = new Kubernetes(server.ClientConfiguration());
        var line = new RandomApiFaultHandler(new(seed));
        var time = new FakeTimeProvider();
        var idle = new InFlightRequestTracker();
        using var connection = ApiConnection.Open(server.ClientConfiguration(), MaxAge, time, [], [line, idle]);
        var cache = new KubernetesCache(connection, Owner, new() { MaxAge = MaxAge }, time, NullLoggerFactory.Instance);
        var announced = new ConcurrentDictionary<ObjectKey, string?>();
        var lostSight = 0;
        CachedKind<V1ConfigMap>? maps = null;
        maps = cache.RegisterWatch<V1ConfigMap>(ApiResources.ConfigMaps, CacheContent.OwnedAndNames, item =>
        {
            var key = ObjectKey.From(item);
            announced[key] = maps!.Find(key.Namespace, key.Name)?.ResourceVersion();
            lostSight += key.Name == Anchor && announced[key] is null ? 1 : 0;
        });
        await writer.CoreV1.CreateNamespacedConfigMapAsync(
            Map(Anchor, 0, OwnLabels),
            "default",
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: Token
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var watching = InFlightRequestTracker.Run(() => cache.RunAsync(stop.Token));

        var change = 0;
        while (Expected.Any(kind => line.Faults.GetValueOrDefault(kind) < TimesEach))
        {
            Assert.True(
                change < MaxChanges && !watching.IsCompleted,
                $"seed {seed} has not met every fault {TimesEach} times: {string.Join(", ", line.Faults)}; {watching.Exception}"
            );
            await ChangeAsync(writer, random, ++change);
            await PassAsync();
        }

        line.Mend();
        var listed = (await writer.CoreV1.ListConfigMapForAllNamespacesAsync(cancellationToken: Token)).Items.ToDictionary(item =>
            ObjectKey.From(item)
        );
        await Eventually.SucceedsAsync(
            async () =>
            {
                await PassAsync();
                Assert.Equal(listed.Values.Select(Expectation).Order(), maps.Objects.Values.Select(Seen).Order());
            },
            () => $"seed {seed}: {string.Join(", ", line.Faults)}; {watching.Exception}",
            Token
        );

        // The cache must have announced the final state of every object. Otherwise, a subscriber could wait forever.
        Assert.All(announced, entry => Assert.Equal(listed.GetValueOrDefault(entry.Key)?.ResourceVersion(), entry.Value));
        Assert.Subset(announced.Keys.ToHashSet(), listed.Keys.ToHashSet());

        // The anchor object moves between two watches when its labels change. It must never disappear from the cache.
        Assert.Equal(0, lostSight);
        Assert.False(watching.IsCompleted);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"seed {seed}, {change} changes: {string.Join(", ", line.Faults.OrderBy(kind => kind.Key))}"
        );
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);

        // Advance the clock only while no request is pending, so that a request to a responsive server does not time out.
        async Task PassAsync()
        {
            await idle.MoveAsync(() => time.Advance(Step), Token);
        }
    }

    /// <summary>A limit that is far higher than the number of changes that any seed needs.</summary>
    private const int MaxChanges = 20_000;

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(5);

    private static readonly Dictionary<string, string> OwnLabels = new() { [ObjectLabels.Owner] = Owner.Label };
    private static readonly Dictionary<string, string> OthersLabels = new() { [ObjectLabels.Owner] = "another" };

    /// <summary>
    /// Describes the expected cache entry. The operator's objects include their data, even if the owner label was removed. Other objects
    /// have only metadata.
    /// </summary>
    private static string Expectation(V1ConfigMap item) =>
        $"{item.Namespace()}/{item.Name()}@{item.ResourceVersion()}: "
        + (Ownership.IsOwned(item.Metadata, Owner) ? item.Data["number"] : "a name");

    private static string Seen(V1ConfigMap item) =>
        $"{item.Namespace()}/{item.Name()}@{item.ResourceVersion()}: {(item.Data is { } data ? data["number"] : "a name")}";

    private static async Task ChangeAsync(Kubernetes writer, Random random, int number)
    {
        var isAnchor = random.Next(4) == 0;
        var name = isAnchor ? Anchor : $"item-{random.Next(12)}";
        var @namespace = isAnchor || random.Next(2) == 0 ? "default" : "kube-system";
        var labels = random.Next(3) switch
        {
            0 => OwnLabels,
            1 => null,
            _ => isAnchor ? null : OthersLabels,
        };
        var found = await writer.CoreV1.ListNamespacedConfigMapAsync(
            @namespace,
            fieldSelector: $"metadata.name={name}",
            cancellationToken: Token
        );
        var standing = found.Items.SingleOrDefault();
        if (standing is null)
        {
            await writer.CoreV1.CreateNamespacedConfigMapAsync(
                Map(name, number, labels),
                @namespace,
                fieldManager: random.Next(2) == 0 ? ObjectLabels.FieldManager : "somebody",
                cancellationToken: Token
            );
        }
        else if (!isAnchor && random.Next(3) == 0)
        {
            await writer.CoreV1.DeleteNamespacedConfigMapAsync(name, @namespace, cancellationToken: Token);
        }
        else
        {
            standing.Data["number"] = $"{number}";
            standing.Metadata.Labels = labels;
            await writer.CoreV1.ReplaceNamespacedConfigMapAsync(standing, name, @namespace, cancellationToken: Token);
        }
    }

    private static V1ConfigMap Map(string name, int number, IDictionary<string, string>? labels) =>
        new()
        {
            Metadata = new() { Name = name, Labels = labels },
            Data = new Dictionary<string, string> { ["number"] = $"{number}" },
        };
}
