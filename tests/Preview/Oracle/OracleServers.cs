using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>
/// A real Prometheus and Alertmanager that load one commit. They start without data, so no sample or alert from before a change has to
/// expire.
/// </summary>
/// <param name="name">A name that no other pair of servers has.</param>
internal sealed class OracleServers(string parentFolder, string name, WebhookReceiver webhook) : IAsyncDisposable
{
    /// <summary>Many pairs run at once, and each poll takes CPU time from them.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly string _folder = Directory.CreateDirectory(Path.Combine(parentFolder, name)).FullName;
    private readonly string _prometheus = $"127.0.0.1:{LoopbackPorts.Free()}";
    private readonly string _alertmanager = $"127.0.0.1:{LoopbackPorts.Free()}";
    private readonly List<BackgroundProgram> _programs = [];
    private readonly HttpClient _http = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Starts the servers, and waits until every alert that can fire has reached Alertmanager.</summary>
    public async Task LoadAsync(ManifestSet manifests)
    {
        var files = new OracleFiles(_folder, manifests);
        await files.WriteAlertmanagerAsync(name);
        var jobs = await files.WritePrometheusAsync(_alertmanager);
        Start("alertmanager", _alertmanager, $"--storage.path={_folder}/data/alertmanager", "--cluster.listen-address=");
        Start(
            "prometheus",
            _prometheus,
            $"--storage.tsdb.path={_folder}/data/prometheus",
            "--rules.alert.resend-delay=2s",
            "--scrape.discovery-reload-interval=200ms"
        );
        await WaitUntilAsync("both servers are ready", async () => await IsReadyAsync(_prometheus) && await IsReadyAsync(_alertmanager));
        await SendHeartbeatAsync();
        await WaitUntilAsync("each job has discovered a target", () => HasDiscoveredAsync(jobs));

        // A rate needs two scrapes. The first evaluation can precede them, the second records a series, and the third reads that series.
        await WaitForRoundsAsync(2, "targets?state=active", "activeTargets", "scrapeUrl", "lastScrape");
        await WaitForRoundsAsync(3, "rules?exclude_alerts=true", "groups", "name", "lastEvaluation");
    }

    /// <summary>
    /// Returns the deliveries during three notifications of the heartbeat. All routes repeat at the same interval, so an alert that is
    /// missing from them is not merely late.
    /// </summary>
    public async Task<HashSet<Delivery>> RecordDeliveriesAsync()
    {
        var deliveries = webhook.GetDeliveries(name);
        deliveries.Clear();
        await WaitUntilAsync("three heartbeats arrive", () => Task.FromResult(deliveries.Count(IsHeartbeat) >= 3));
        return [.. deliveries.Where(delivery => !IsHeartbeat(delivery))];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _programs)
        {
            await program.DisposeAsync();
        }

        _http.Dispose();
        Directory.CreateDirectory($"{_folder}/data").Delete(recursive: true);
    }

    private static bool IsHeartbeat(Delivery delivery) => delivery.Alert == OracleFiles.Heartbeat;

    private void Start(string product, string address, params string[] flags)
    {
        // Debian's Alertmanager reads its templates from /usr/share.
        var release = Path.Combine(Binaries.Folder, product, Binaries.FindLatest(product));
        string[] mountTemplates = Directory.Exists($"{release}/share")
            ? ["unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /usr/share && exec \"$@\"", $"{release}/share"]
            : [];
        string[] program = [.. mountTemplates, "env", "GOMAXPROCS=1", $"POD_NAME={product}-main-0", $"{release}/{product}"];
        string[] commonFlags = [$"--config.file={_folder}/{product}.yaml", $"--web.listen-address={address}", "--log.level=warn"];
        _programs.Add(BackgroundProgram.Start([.. program, .. commonFlags, .. flags], $"{_folder}/{product}.log"));
    }

    private async Task<bool> IsReadyAsync(string address)
    {
        try
        {
            using var response = await _http.GetAsync($"http://{address}/-/ready", Token);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return false;
        }
    }

    private async Task SendHeartbeatAsync()
    {
        var alert = new { labels = new { alertname = OracleFiles.Heartbeat }, endsAt = TimeProvider.System.GetUtcNow().AddHours(1) };
        using var response = await _http.PostAsJsonAsync($"http://{_alertmanager}/api/v2/alerts", new[] { alert }, Token);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Each namespace has pods and Services, so a job that selects none of them still has dropped targets.</summary>
    private async Task<bool> HasDiscoveredAsync(List<string> jobs)
    {
        var targets = await QueryAsync("targets");
        var activeJobs = targets["activeTargets"]!.AsArray().Select(target => $"{target!["scrapePool"]}");
        return jobs.Except(activeJobs).All(job => (int?)targets["droppedTargetCounts"]?[job] > 0);
    }

    /// <summary>Waits until each item of a list in Prometheus' API has shown the given number of different timestamps.</summary>
    private Task WaitForRoundsAsync(int rounds, string path, string list, string keyField, string timeField)
    {
        HashSet<(string Key, string Time)> runs = [];
        return WaitUntilAsync($"{timeField} has {rounds} values", async () =>
        {
            var items = (await QueryAsync(path))[list]!
                .AsArray()
                .Select(item => (Key: $"{item!["scrapePool"]} {item[keyField]}", Time: $"{item[timeField]}"))
                .ToList();
            runs.UnionWith(items.Where(item => !item.Time.StartsWith("0001-", StringComparison.Ordinal)));
            return items.TrueForAll(item => runs.Count(run => run.Key == item.Key) >= rounds);
        });
    }

    private async Task<JsonNode> QueryAsync(string path) =>
        JsonNode.Parse(await _http.GetStringAsync($"http://{_prometheus}/api/v1/{path}", Token))!["data"]!;

    private async Task WaitUntilAsync(string expected, Func<Task<bool>> holds)
    {
        var start = TimeProvider.System.GetTimestamp();
        using var timer = new PeriodicTimer(PollInterval);
        while (!await holds())
        {
            Assert.True(_programs.TrueForAll(program => program.Running), $"A server has exited. See {_folder}");
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < StallTimer.DefaultLimit,
                $"Gave up waiting until {expected} in {_folder}"
            );
            await timer.WaitForNextTickAsync(Token);
        }
    }
}
