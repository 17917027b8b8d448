namespace GitOpsOperator.Preview.Impact;

/// <summary>Finds the notifications that an alert loses. It compares integrations, so a renamed receiver is the same receiver.</summary>
internal static class ReceiverComparison
{
    /// <param name="cause">The reason why the routes differ.</param>
    /// <returns>The losses of one label set. An outage means that this label set causes no notification.</returns>
    public static IEnumerable<AlertLoss> Compare(AlertRoute before, AlertRoute after, string cause)
    {
        if (after.IsUndelivered)
        {
            return before.IsUndelivered ? [] : [new(AlertLossKind.Outage, "would no longer notify any receiver", cause)];
        }

        if (after.Caveats.Except(before.Caveats).FirstOrDefault() is { } newCaveat && !before.IsUndelivered)
        {
            return [AlertLoss.MayNotNotify(newCaveat)];
        }

        return before.PossibleReceivers.Select(receiver => FindLoss(receiver, after, cause)).OfType<AlertLoss>();
    }

    /// <summary>Checks routes whose alerts come from servers outside the manifests, so that only a lost receiver is certain.</summary>
    public static IEnumerable<AlertLoss> CompareForUnknownAlerts(ClusterKey cluster, RouteChange routes)
    {
        if (routes.Before?.Route(AlertLabels.Any) is not { IsUndelivered: false } before)
        {
            return [];
        }

        var after = routes.After!.Route(AlertLabels.Any);
        var addsInhibition = routes.After.Inhibitions.ExceptBy(routes.Before.Inhibitions.Select(rule => rule.Key), rule => rule.Key).Any();
        var losses = Compare(before, after, "the routes change").Concat(TimingComparison.FindDelays(before, after)).ToList();
        var changesMessages = routes.After.TemplateDigests.Except(routes.Before.TemplateDigests).Any();
        if (losses.Count == 0 && (addsInhibition || changesMessages || before.ConditionsDigest != after.ConditionsDigest))
        {
            losses.Add(AlertLoss.MayNotNotify("their rules are not in these manifests"));
        }

        return losses.Select(loss => loss with { Cluster = cluster, Alert = $"the alerts of {cluster}" });
    }

    private static AlertLoss? FindLoss(AlertReceiver receiver, AlertRoute after, string cause)
    {
        foreach (var integration in Split(receiver.Integrations))
        {
            var successors = after.PossibleReceivers.Where(candidate => Split(candidate.Integrations).Contains(integration)).ToList();
            if (successors.Count == 0)
            {
                return DescribeLostIntegration(receiver, integration.Split(':')[0], after, cause);
            }

            if (successors.TrueForAll(successor => Split(successor.Mutings).Except(Split(receiver.Mutings)).Any()))
            {
                return receiver.Mutings is ""
                    ? new(AlertLossKind.AtRisk, $"would at times not reach {receiver.Name}", "a time interval mutes the route")
                    : AlertLoss.MayNotNotify($"the times at which {receiver.Name} is muted change");
            }
        }

        return null;
    }

    private static AlertLoss DescribeLostIntegration(AlertReceiver receiver, string type, AlertRoute after, string cause)
    {
        int CountOfType(AlertReceiver candidate) => Split(candidate.Integrations).Count(item => item.Split(':')[0] == type);

        return after.PossibleReceivers.Where(candidate => candidate.Name == receiver.Name).ToList() switch
        {
            [] => new(AlertLossKind.AtRisk, $"would no longer reach {receiver.Name}", cause),
            [var namesake, ..] when CountOfType(namesake) < CountOfType(receiver) => new(
                AlertLossKind.AtRisk,
                "would lose a notification",
                $"{receiver.Name} loses a {type} integration"
            ),
            _ => AlertLoss.MayNotNotify($"the {type} address, credentials or options of {receiver.Name} change"),
        };
    }

    private static string[] Split(string items) => items.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
