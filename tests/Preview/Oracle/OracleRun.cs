namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>Asks a command for its verdict on a change of the installation.</summary>
internal delegate Task<Judgement> ReviewCommand(MonitoringInstallation installation, string name, ManifestSet proposed);

/// <summary>Judges each case against one unchanged installation, and loads it into its own servers to see its real effect.</summary>
internal sealed class OracleRun(string folder)
{
    /// <summary>A pair of servers mostly waits, above all for the five seconds by which Prometheus delays discovered targets.</summary>
    private const int ConcurrentPairs = 14;

    private const int ConcurrentJudgements = 2;

    /// <summary>The number of recordings after which alerts that still come and go fail the test.</summary>
    private const int MaxRecordings = 10;

    private readonly ManifestSet _manifests = ShopManifests.Create();
    private readonly WebhookReceiver _webhook = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <returns>The results of each command, by its name.</returns>
    public async Task<ILookup<string, JudgedCase>> RunAsync(IReadOnlyList<OracleCase> cases, Dictionary<string, ReviewCommand> commands)
    {
        // Git commands block threads, and a scrape fails if the fake pods wait a second for a new thread.
        ThreadPool.SetMinThreads(32, 32);
        var proposals = cases.Select(item => (item.Name, Manifests: _manifests.Apply(item.Edits))).ToList();
        await using var installation = new MonitoringInstallation(folder, _manifests);
        await installation.StartAsync(ShopPods.Objects, [.. ShopPods.All, _webhook.Pod]);

        var baseline = ObserveBaselineAsync();
        var observing = MapAsync(proposals, ConcurrentPairs, proposal => ObserveAsync(proposal.Name, proposal.Manifests, baseline));
        var judging = JudgeAllAsync();
        await Task.WhenAll(observing, judging);

        var (before, after, judgements) = (await baseline, await observing, await judging);
        return judgements.ToLookup(
            item => item.Command,
            item => new JudgedCase(cases[item.Index], OracleResult.Compare(before, after[item.Index]), item.Judgement)
        );

        async Task<(string Command, int Index, Judgement Judgement)[]> JudgeAllAsync()
        {
            await installation.WaitForConvergenceAsync();
            await WaitUntilInstallationDeliversAsync(await baseline);
            var reviews = commands.SelectMany(_ => proposals.Index(), (command, proposal) => (Command: command, Proposal: proposal));
            return await MapAsync([.. reviews], ConcurrentJudgements, async review =>
            {
                var ((commandName, command), (index, (name, manifests))) = review;
                return (commandName, index, await command(installation, name, manifests));
            });
        }
    }

    private async Task<HashSet<Delivery>> ObserveBaselineAsync()
    {
        var deliveries = await ObserveAsync("baseline", _manifests, baseline: null);
        Assert.Empty(_manifests.AlertNames.Except(deliveries.Select(delivery => delivery.Alert)));
        return deliveries;
    }

    /// <summary>This wait also proves that the oracle's servers behave like those that the operator runs.</summary>
    private Task WaitUntilInstallationDeliversAsync(HashSet<Delivery> baseline)
    {
        var deliveries = _webhook.GetDeliveries(WebhookReceiver.Installation);
        return Eventually.TrueAsync(
            () => baseline.IsSubsetOf(deliveries),
            () => $"the installation does not deliver {string.Join(", ", baseline.Except(deliveries))}",
            Token
        );
    }

    /// <summary>A scrape can time out on a busy machine, so a difference from the baseline must be seen twice in a row.</summary>
    private async Task<HashSet<Delivery>> ObserveAsync(string name, ManifestSet manifests, Task<HashSet<Delivery>>? baseline)
    {
        await using var servers = new OracleServers(folder, name, _webhook);
        await servers.LoadAsync(manifests);
        HashSet<Delivery>? previous = null;
        for (var recording = 0; recording < MaxRecordings; recording++)
        {
            var deliveries = await servers.RecordDeliveriesAsync();
            var isUnchanged = baseline is { IsCompletedSuccessfully: true } && deliveries.SetEquals(await baseline);
            if (isUnchanged || previous?.SetEquals(deliveries) == true)
            {
                return deliveries;
            }

            previous = deliveries;
        }

        throw new TimeoutException($"The deliveries of {name} still change after {MaxRecordings} recordings");
    }

    private static async Task<TResult[]> MapAsync<TItem, TResult>(List<TItem> items, int concurrency, Func<TItem, Task<TResult>> map)
    {
        var results = new TResult[items.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = Token };
        await Parallel.ForAsync(0, items.Count, options, async (index, _) => results[index] = await map(items[index]));
        return results;
    }
}
