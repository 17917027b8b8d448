using static GitOpsOperator.Domains.Alertmanager.Configuration.RouteTargets;
using static GitOpsOperator.Domains.Alertmanager.Preview.NotificationSettings;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Describes the changes that routing an alert does not show, and names the affected receivers.</summary>
internal sealed class NotificationChanges(NotificationSettings before, NotificationSettings after)
{
    private static readonly string[] DescribedSections = ["route", "receivers", "inhibit_rules", "time_intervals", "mute_time_intervals"];

    public IEnumerable<string> DescribeOtherSections() =>
        ListOtherChangedSections().Select(section => $"the section {DisplayText.Quote(section)} changes, which can affect every receiver");

    public IEnumerable<string> DescribeNotifications()
    {
        var descriptions = new List<string>();
        foreach (var field in MutingFields)
        {
            descriptions.AddRange(DescribeChangeForReceivers($"muting ({field}) changes", ListAffectedReceivers(field)));
        }

        var inhibitedReceivers = ListReceiversOfUniqueInhibitions(before, after).Concat(ListReceiversOfUniqueInhibitions(after, before));
        descriptions.AddRange(DescribeChangeForReceivers("inhibition (inhibit_rules) changes", inhibitedReceivers));
        foreach (var field in GroupingFields)
        {
            descriptions.AddRange(DescribeChangeForReceivers($"grouping ({field}) changes", ListAffectedReceivers(field)));
        }

        descriptions.AddRange(DescribeChangeForReceivers("the integrations change", ListEditedReceivers()));
        return descriptions;
    }

    private static IEnumerable<string> DescribeChangeForReceivers(string change, IEnumerable<string> receivers)
    {
        var names = receivers.Distinct().Select(name => name.Length == 0 ? "of the parent route" : DisplayText.Quote(name)).ToList();
        return names.Count == 0 ? [] : [$"{change} for the {(names.Count == 1 ? "receiver" : "receivers")} {string.Join(", ", names)}"];
    }

    private IEnumerable<string> ListAffectedReceivers(string field) =>
        from route in after.Routes
        where !ListFormerValues(route, field).Contains(route.Values.GetValueOrDefault(field))
        select route.Receiver;

    /// <summary>A route with new matchers is compared with the removed routes of its receiver, or else with its parent.</summary>
    private IEnumerable<string?> ListFormerValues(RouteSettings route, string field)
    {
        var routesWithSameMatchers = before.Routes.FindAll(oldRoute => oldRoute.Id == route.Id);
        var routesWithSameReceiver = before.Routes.FindAll(oldRoute => oldRoute.Receiver == route.Receiver);
        var currentRouteIds = after.Routes.Select(currentRoute => currentRoute.Id);
        var removedRoutesOfReceiver = routesWithSameReceiver.ExceptBy(currentRouteIds, oldRoute => oldRoute.Id);
        IEnumerable<RouteSettings?>[] candidatesByPreference =
        [
            routesWithSameMatchers.Intersect(routesWithSameReceiver),
            routesWithSameMatchers,
            removedRoutesOfReceiver,
            [route.Parent],
        ];
        var predecessors = candidatesByPreference.First(routes => routes.Any());
        return predecessors.Select(predecessor => predecessor?.Values.GetValueOrDefault(field));
    }

    private static IEnumerable<string> ListReceiversOfUniqueInhibitions(
        NotificationSettings settings,
        NotificationSettings comparedSettings
    )
    {
        var uniqueInhibitions = settings.Inhibitions.ExceptBy(comparedSettings.Inhibitions.Select(Normalize), Normalize);
        return uniqueInhibitions.SelectMany(settings.ListInhibitedReceivers);
    }

    private IEnumerable<string> ListEditedReceivers() =>
        from receiver in after.Receivers
        where before.Receivers.Contains(receiver.Key) && !receiver.SequenceEqual(before.Receivers[receiver.Key])
        select receiver.Key;

    private IEnumerable<string> ListOtherChangedSections() =>
        before
            .Configuration.Concat(after.Configuration)
            .Select(section => section.Key)
            .Except(DescribedSections)
            .Where(section => Normalize(before.Configuration[section]) != Normalize(after.Configuration[section]));
}
