using System.Collections.Concurrent;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the alerts that a replica with a new pod template (the canary) has lost. The replicas that have not restarted show what should
/// fire, so the check needs no list of causes.
/// </summary>
internal sealed class AlertLossCheck(PrometheusEndpoints endpoints, ReadAlertInputs readInputs, TimeProvider time)
{
    /// <summary>The selectors for which each pod has had new samples. A selector can be expensive, so it is not queried again.</summary>
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<string, bool>> _suppliedSelectorsByPodUid = [];

    public void Forget(string podUid) => _suppliedSelectorsByPodUid.TryRemove(podUid, out _);

    public async Task<ImmutableArray<LostAlert>> ListLostAlertsAsync(
        ReplicaAlerts canary,
        ReplicaAlerts[] shard,
        CancellationToken cancellationToken
    )
    {
        List<LostAlert> losses = [];
        foreach (var peer in shard.Where(peer => canary.Replica.Server is { Ready: true } && canary.IsCanaryFor(peer)))
        {
            var pastAlerts = await ListPastAlertsAsync(canary, peer, cancellationToken);
            foreach (var comparison in ListComparisons(canary, peer, pastAlerts, shard))
            {
                losses.AddRange(await ListLossesAsync(comparison, cancellationToken));
            }
        }

        return [.. losses.Distinct()];
    }

    /// <summary>
    /// Returns the alerts that the peer has fired since the canary could have scraped, or null if the request fails. The end of an incident
    /// must not release a rollout, even after an operator restart.
    /// </summary>
    private async Task<List<ActiveAlert>?> ListPastAlertsAsync(
        ReplicaAlerts canary,
        ReplicaAlerts peer,
        CancellationToken cancellationToken
    )
    {
        var range = time.GetUtcNow().UtcDateTime - canary.Replica.CreatedAt!.Value - canary.ScrapeTime;
        return range > TimeSpan.Zero && !peer.Replica.ListAlertRules().IsEmpty
            ? await endpoints.ListFiredAlertsAsync(peer.Replica.Address!, range, cancellationToken)
            : [];
    }

    /// <summary>Returns one comparison for each name of an alert that the peer fires or has fired, if the canary has its rule.</summary>
    private IEnumerable<Comparison> ListComparisons(
        ReplicaAlerts canary,
        ReplicaAlerts peer,
        List<ActiveAlert>? pastAlerts,
        ReplicaAlerts[] shard
    )
    {
        ILookup<string, ActiveAlert>? SelectComparable(IEnumerable<ActiveAlert>? alerts) =>
            alerts?.Where(alert => !shard.Any(subject => subject.IsSubjectOf(alert))).ToLookup(alert => alert.Name);

        var work = canary.Replica.GetProcess()!.Work;
        var ownRules = work.AlertRules.ToLookup(rule => rule.Name);
        var (ownAlerts, peerAlerts) = (SelectComparable(canary.Alerts?.Values), SelectComparable(peer.Alerts?.Values));
        var pastAlertsByName = SelectComparable(pastAlerts);
        return from peerRules in peer.Replica.ListAlertRules().GroupBy(rule => rule.Name)
            let mayHaveEnded = pastAlertsByName?.Contains(peerRules.Key) != false && !peerRules.Any(rule => rule.IsFiring)
            let rules = ownRules[peerRules.Key]
                .Zip(peerRules)
                .Where(pair => mayHaveEnded || pair.Second.IsFiring)
                .Select(pair => pair.First)
                .ToList()
            where rules.Count > 0
            let inputs = AlertInputs.Combine(rules.ConvertAll(rule => readInputs(rule, work)))
            where inputs.IsComparable
            select new Comparison(peerRules.Key, canary, peer, inputs, rules.Max(rule => rule.Interval))
            {
                OwnAlerts = ownAlerts?[peerRules.Key].ToList(),
                PeerAlerts = peerAlerts?[peerRules.Key].ToList(),
                PastAlerts = pastAlertsByName?[peerRules.Key].ToList(),
            };
    }

    private async Task<IEnumerable<LostAlert>> ListLossesAsync(Comparison comparison, CancellationToken cancellationToken)
    {
        var suspicion = new LostAlert(comparison.Name, IsCertain: false);
        if (comparison.OwnAlerts is null || comparison.PeerAlerts is null)
        {
            // One failed request must not release a stopped rollout.
            return [suspicion];
        }

        var firingAlerts = comparison.PeerAlerts.FindAll(alert => alert is { IsFiring: true, IsKeptFiring: false });
        var needsInputs = firingAlerts.Count > 0 || comparison.PastAlerts is not [];
        if (needsInputs && await FindLostInputAsync(comparison, cancellationToken) is { } lostInput)
        {
            var firedAlerts = firingAlerts.Concat(comparison.PastAlerts ?? []);
            return firedAlerts.Select(alert => lostInput with { Severity = alert.Severity }).DefaultIfEmpty(suspicion);
        }

        List<LostAlert> losses = [];
        foreach (var alerts in firingAlerts.GroupBy(alert => alert.Severity))
        {
            if (await FindLostResultAsync(comparison, [.. alerts], cancellationToken) is { } loss)
            {
                losses.Add(loss with { Severity = alerts.Key });
            }
        }

        return losses;
    }

    /// <summary>
    /// Finds an input that only the peer still receives. The canary's alerts do not show that loss, because a canary with a PVC fires from
    /// stored samples until they leave the rule's range, and a canary without a PVC may only lack history.
    /// </summary>
    private async Task<LostAlert?> FindLostInputAsync(Comparison comparison, CancellationToken cancellationToken)
    {
        var (canary, peer) = (comparison.Canary, comparison.Peer);
        var suppliedSelectors = _suppliedSelectorsByPodUid.GetOrAdd(canary.Replica.PodUid, _ => new());
        var sinceRestart = new[] { canary.ReadyTime, AlertInputs.CommonRange }.Min();
        var isOverdue = canary.ReadyTime >= comparison.SettleTime;
        foreach (var selector in comparison.Inputs.RequiredSelectors.Where(selector => !suppliedSelectors.ContainsKey(selector)))
        {
            var hasOwnSamples = await endpoints.HasSamplesAsync(canary.Replica.Address!, selector, sinceRestart, cancellationToken);
            if (hasOwnSamples == true)
            {
                suppliedSelectors[selector] = true;
                continue;
            }

            var hasPeerSamples = await endpoints.HasSamplesAsync(peer.Replica.Address!, selector, sinceRestart, cancellationToken);
            if (hasPeerSamples == false && !isOverdue)
            {
                // The peer may not have scraped again either. Only a series that has not ended is worth a wait.
                hasPeerSamples = await endpoints.HasSamplesAsync(peer.Replica.Address!, selector, range: null, cancellationToken);
            }

            if (hasPeerSamples != false)
            {
                var isCertain = isOverdue && hasOwnSamples == false && hasPeerSamples == true;
                return new(comparison.Name, isCertain) { MissingInput = selector };
            }
        }

        return null;
    }

    private async Task<LostAlert?> FindLostResultAsync(
        Comparison comparison,
        List<ActiveAlert> firingAlerts,
        CancellationToken cancellationToken
    )
    {
        var canary = comparison.Canary;
        var suspicion = new LostAlert(comparison.Name, IsCertain: false);

        // A flapping alert starts over each time. Equal counts mean that the canary gives its alerts other labels, as topk() can.
        var steadyAlerts = firingAlerts.FindAll(alert => time.GetUtcNow() - alert.ActiveAt >= comparison.SettleTime);
        var hasFewerAlerts = comparison.OwnAlerts!.Count < comparison.PeerAlerts!.Count;
        var missingAlert = steadyAlerts.Find(alert => hasFewerAlerts && !canary.Alerts!.ContainsKey(alert.Selector));
        if (missingAlert is null || await LacksHistoryAsync(comparison, cancellationToken))
        {
            // After a correction of its rule, an alert is pending long after the restart.
            var uninterruptedAlerts = steadyAlerts.Where(alert => time.GetUtcNow() - alert.ActiveAt > canary.ReadyTime);
            var isAnyPending = uninterruptedAlerts.Any(alert => canary.Alerts!.GetValueOrDefault(alert.Selector) is { IsFiring: false });
            return isAnyPending ? suspicion : null;
        }

        if (canary.ReadyTime < comparison.SettleTime + comparison.Inputs.FillTime)
        {
            return suspicion;
        }

        // The replicas scrape and evaluate at different times, so an alert that has just resolved on the canary may resolve on the peer.
        var address = canary.Replica.Address!;
        var wasActive = await endpoints.HasSamplesAsync(address, missingAlert.Selector, comparison.SettleTime, cancellationToken);
        return suspicion with { IsCertain = wasActive == false };
    }

    /// <summary>A new PVC is as empty as a pod without one.</summary>
    private async Task<bool> LacksHistoryAsync(Comparison comparison, CancellationToken cancellationToken)
    {
        var (replica, range) = (comparison.Canary.Replica, comparison.Inputs.Range);
        return range > AlertInputs.CommonRange
            && (replica.DataInPod || (await endpoints.GetHistoryAsync(replica.Address!, cancellationToken))?.Age < range);
    }

    private sealed record Comparison(string Name, ReplicaAlerts Canary, ReplicaAlerts Peer, AlertInputs Inputs, TimeSpan Interval)
    {
        /// <summary>The canary's alerts with this name that concern no replica, or null if the request failed.</summary>
        public List<ActiveAlert>? OwnAlerts { get; init; }

        public List<ActiveAlert>? PeerAlerts { get; init; }

        public List<ActiveAlert>? PastAlerts { get; init; }

        /// <summary>The time within which both replicas reach the same result.</summary>
        public TimeSpan SettleTime => Canary.ScrapeTime + (2 * Interval);
    }
}
