using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Drift;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Runs against a scripted API server. Each test supplies the responses in the order in which the requests arrive.</summary>
public sealed class ClusterObjectsTests
{
    private static readonly string[] Kinds = ["namespaces", "servicemonitors", "podmonitors", "probes", "prometheusrules", "scrapeconfigs"];

    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_monitors_are_parsed_like_Git_manifests_and_watched_while_in_use()
    {
        await using var api = await ScriptedApi.StartAsync();
        var changes = 0;
        var time = new FakeTimeProvider();
        using var connection = api.Open(MaxAge, time);
        var cache = new KubernetesCache(connection, new("default"), new() { MaxAge = MaxAge }, time, NullLoggerFactory.Instance);
        var objects = new ClusterObjects(cache, [.. MonitoringKind.InCluster.Select(kind => ((ManifestKind)kind, kind.Resource))], () =>
            Interlocked.Increment(ref changes)
        );
        using var stop = new CancellationTokenSource();
        var running = cache.RunAsync(stop.Token);
        var hold = objects.Watch(selectsFromCluster: null);
        var watches = await RespondToListsAsync(
            api,
            new()
            {
                ["namespaces"] = """{"metadata":{"name":"apps","resourceVersion":"1","labels":{"team":"shop"}}}""",
                ["servicemonitors"] = """
                {"metadata":{"name":"web","namespace":"apps","uid":"u","resourceVersion":"1",
                             "creationTimestamp":"2026-11-30T00:00:00Z","generation":1,
                             "labels":{"release":"stack"},"annotations":{"gitops-operator.dev/anything":"of somebody's"}},
                 "spec":{"selector":{},"endpoints":[{"port":"web"}],"fieldOfTomorrow":{"a":1}}},
                {"metadata":{"name":"broken","namespace":"apps","uid":"v","resourceVersion":"1","labels":{"team":"a"}},
                 "spec":{"selector":{},"endpoints":"web"}}
                """,
                ["prometheusrules"] = """
                {"metadata":{"name":"words","namespace":"apps","uid":"w","resourceVersion":"1"},
                 "spec":{"groups":[{"name":"g","rules":[{"alert":"A","expr":"up == 0",
                  "annotations":{"summary":"\ud83d\ude00 \u00e9 \u2028 \\ud83d \"quoted\"\n---\nsecond: line"}}]}]}}
                """,
            }
        );
        await objects.WaitFreshAsync(selectsFromCluster: null, Token);

        var now = objects.Current;
        Assert.Equal("shop", now.NamespaceLabels["apps"]["team"]);
        Assert.Equal(["words", "web"], now.Objects.Select(item => item.Key.Name));
        var web = (MonitoringManifest)now.Objects.Single(item => item.Key.Name == "web");
        Assert.Equal(new("servicemonitor", "apps", "web"), web.Key);
        Assert.Equal("stack", web.Labels["release"]);
        Assert.Equal("web", web.Spec["endpoints"].Items.Single()["port"].Text);
        Assert.Equal(
            "\U0001F600 \u00e9 \u2028 \\ud83d \"quoted\"\n---\nsecond: line",
            now.Objects.OfType<MonitoringManifest>()
                .Single(item => item.Key.Name == "words")
                .Spec["groups"]
                .Items.Single()["rules"]
                .Items.Single()["annotations"]["summary"]
                .Text
        );

        // An unknown field that the installed CRD allows is only a warning. An unparsable value is an error.
        Assert.Equal(
            [(FindingSeverity.Error, "broken", "spec.endpoints"), (FindingSeverity.Warning, "web", "spec.fieldOfTomorrow")],
            now.Findings.Select(finding => (finding.Severity, finding.Subject!.Value.Name, finding.Field))
        );
        Assert.Equal("a", now.LabelsOfInvalid[new("servicemonitor", "apps", "broken")]["team"]);
        Assert.Same(now, objects.Current);

        // A status update must not raise a change notification, which would trigger needless reconcile passes.
        var before = Volatile.Read(ref changes);
        await watches["servicemonitors"]
            .SendAsync(
                "MODIFIED",
                """
                {"metadata":{"name":"web","namespace":"apps","uid":"u","resourceVersion":"11","labels":{"release":"stack"}},
                 "spec":{"selector":{},"endpoints":[{"port":"web"}],"fieldOfTomorrow":{"a":1}},"status":{"bindings":[]}}
                """.ReplaceLineEndings("")
            );
        await Eventually.TrueAsync(() => objects.Items.Any(entry => entry.Item.Status is not null), "the status", Token);
        Assert.Equal(before, Volatile.Read(ref changes));
        Assert.Same(now, objects.Current);

        await watches["servicemonitors"]
            .SendAsync("DELETED", """{"kind":"ServiceMonitor","metadata":{"name":"web","namespace":"apps","resourceVersion":"11"}}""");
        await Eventually.TrueAsync(() => objects.Current.Objects is [{ Key.Name: "words" }], "gone with its object", Token);
        Assert.True(Volatile.Read(ref changes) > before);

        // Some time after the last user releases the watch, the cache closes the watches and drops the objects.
        hold.Dispose();
        await Eventually.TrueAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMinutes(1));
                return cache.Kinds.All(kind => kind.Age is null);
            },
            "closed",
            Token
        );
        Assert.Empty(objects.Current.Objects);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    /// <summary>
    /// Responds to list requests until every kind is watched. A kind that is missing from <c>items</c> gets a 404 response.
    /// </summary>
    private static async Task<Dictionary<string, ScriptedApi.Exchange>> RespondToListsAsync(
        ScriptedApi api,
        Dictionary<string, string> items
    )
    {
        var watches = new Dictionary<string, ScriptedApi.Exchange>();
        var missing = 0;
        while (watches.Count + missing < Kinds.Length)
        {
            var exchange = await api.NextAsync();
            var kind = Kinds.Single(kind => exchange.ToString().Contains($"/{kind}", StringComparison.Ordinal));
            if (exchange.IsWatch)
            {
                watches[kind] = exchange;
            }
            else if (items.TryGetValue(kind, out var found))
            {
                await exchange.RespondAsync($$"""{"metadata":{"resourceVersion":"10"},"items":[{{found}}]}""");
            }
            else
            {
                missing++;
                await exchange.RespondAsync("404 page not found\n", HttpStatusCode.NotFound);
            }
        }

        return watches;
    }
}
