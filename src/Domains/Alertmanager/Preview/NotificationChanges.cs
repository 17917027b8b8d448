using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Domains.Alertmanager.Preview.NotificationSettings;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Describes the changes that routing an alert does not show, and names the affected receivers.</summary>
internal sealed class NotificationChanges(NotificationSettings before, NotificationSettings after)
{
    private static readonly string[] DescribedSections = ["route", "receivers", "inhibit_rules", "time_intervals", "mute_time_intervals"];

    public IEnumerable<string> Describe() =>
        [
            .. MutingFields.SelectMany(field => Describe($"muting ({field}) changes", ListAffectedReceivers(field))),
            .. Describe("inhibition (inhibit_rules) changes", ListInhibited(before, after).Concat(ListInhibited(after, before))),
            .. GroupingFields.SelectMany(field => Describe($"grouping ({field}) changes", ListAffectedReceivers(field))),
            .. Describe("the integrations change", ListEditedReceivers()),
            .. ListOtherSections().Select(section => $"the section {DisplayText.Quote(section)} changes, which can affect every receiver"),
        ];

    private static IEnumerable<string> Describe(string change, IEnumerable<string> receivers)
    {
        var names = receivers
            .Distinct()
            .Select(name => name.Length == 0 ? "the parent route's receiver" : DisplayText.Shorten(name))
            .ToList();
        return names.Count == 0 ? [] : [$"{change} for {string.Join(", ", names)}"];
    }

    private IEnumerable<string> ListAffectedReceivers(string field) =>
        from route in after.Routes
        where !ListFormerValues(route, field).Contains(route.Values.GetValueOrDefault(field))
        select route.Receiver;

    /// <summary>A route with new matchers is compared with the removed routes of its receiver, or else with its parent.</summary>
    private IEnumerable<string?> ListFormerValues(RouteSettings route, string field)
    {
        var sameMatchers = before.Routes.FindAll(former => former.Id == route.Id);
        var sameReceiver = before.Routes.FindAll(former => former.Receiver == route.Receiver);
        IEnumerable<RouteSettings?>[] candidates =
        [
            sameMatchers.Intersect(sameReceiver),
            sameMatchers,
            sameReceiver.ExceptBy(after.Routes.Select(current => current.Id), former => former.Id),
            [route.Parent],
        ];
        return candidates.First(routes => routes.Any()).Select(former => former?.Values.GetValueOrDefault(field));
    }

    private static IEnumerable<string> ListInhibited(NotificationSettings version, NotificationSettings other) =>
        version.Inhibitions.ExceptBy(other.Inhibitions.Select(Normalize), Normalize).SelectMany(version.ListInhibitedReceivers);

    private IEnumerable<string> ListEditedReceivers() =>
        from receiver in after.Receivers
        where before.Receivers.Contains(receiver.Key) && !receiver.SequenceEqual(before.Receivers[receiver.Key])
        select receiver.Key;

    private IEnumerable<string> ListOtherSections() =>
        before
            .Configuration.Concat(after.Configuration)
            .Select(section => section.Key)
            .Except(DescribedSections)
            .Where(section => Normalize(before.Configuration[section]) != Normalize(after.Configuration[section]));
}
