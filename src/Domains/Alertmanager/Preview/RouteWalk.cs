using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>
/// Finds the receivers that an alert can reach if some of its labels are unknown. The walk follows <c>Route.Match</c> in Alertmanager's
/// dispatch/route.go, and assumes that each matcher on an unknown label can either hold or fail.
/// </summary>
internal sealed class RouteWalk(AlertLabels labels)
{
    private readonly List<AlertReceiver> _possibleReceivers = [];
    private readonly List<Notification> _notifications = [];
    private readonly List<string> _decidingLabels = [];
    private readonly List<string> _missingLabels = [];
    private readonly List<string> _conditions = [];

    public AlertRoute ResolveRoute(RouteNode root)
    {
        var certainReceivers = WalkAndListCertainReceivers(root, condition: "", NotificationTimes.Default);
        var conditionalReceivers = _possibleReceivers.Except(certainReceivers).ToList();
        var route = new AlertRoute([.. _possibleReceivers.Distinct()])
        {
            Notifications = [.. _notifications.Distinct()],
            MissingLabels = [.. _missingLabels.Distinct()],
        };
        var dependsOnUnknownLabels = conditionalReceivers.Count > 0 && _possibleReceivers.Distinct().Count() > 1;
        if (!dependsOnUnknownLabels)
        {
            return route;
        }

        return route with
        {
            Receivers = [.. certainReceivers.Distinct()],
            ConditionalReceivers = [.. conditionalReceivers],
            DecidingLabels = [.. _decidingLabels.Distinct()],
            ConditionsDigest = ContentDigest.Compute(_conditions.Order(StringComparer.Ordinal)),
        };
    }

    /// <summary>Visits a route that can match, and returns the receivers that are certain if it does.</summary>
    /// <param name="condition">Identifies the assumptions about unknown labels under which the route matches.</param>
    private List<AlertReceiver> WalkAndListCertainReceivers(RouteNode route, string condition, NotificationTimes parentTimes)
    {
        var times = route.Times.Override(parentTimes);
        List<AlertReceiver> certainReceivers = [];
        var hasCertainChild = false;
        var hasPossibleChild = false;
        var mayStopAtEarlierSibling = false;
        var fallThroughCondition = condition;
        foreach (var child in route.Routes.Where(MatchOrRecordMissingLabels))
        {
            hasPossibleChild = true;
            var unknownMatchers = child.Matchers.Where(matcher => matcher.Condition.Matches(labels) is null).ToList();
            if (unknownMatchers.Count > 0)
            {
                fallThroughCondition = WalkUncertainRouteAndGetNextCondition(child, unknownMatchers, fallThroughCondition, times);
                mayStopAtEarlierSibling |= !child.Continues;
                continue;
            }

            hasCertainChild = true;
            var childReceivers = WalkAndListCertainReceivers(child, fallThroughCondition, times);
            if (!mayStopAtEarlierSibling)
            {
                certainReceivers.AddRange(childReceivers);
            }

            if (!child.Continues)
            {
                break;
            }
        }

        // A route's own receiver gets an alert only if no child route matches.
        if (!hasCertainChild)
        {
            _possibleReceivers.Add(route.Receiver);
            _notifications.Add(new(route.Receiver, fallThroughCondition, times));
            _conditions.Add($"{route.Receiver.Name} {route.Receiver.Mutings} {fallThroughCondition}");
        }

        return hasPossibleChild ? certainReceivers : [route.Receiver];
    }

    /// <summary>Visits a route with matchers on unknown labels, and returns the condition for reaching its next sibling.</summary>
    private string WalkUncertainRouteAndGetNextCondition(
        RouteNode route,
        List<RouteMatcher> unknownMatchers,
        string condition,
        NotificationTimes parentTimes
    )
    {
        var assumption = string.Join(',', unknownMatchers.Select(matcher => matcher.Text).Order(StringComparer.Ordinal));
        _decidingLabels.AddRange(unknownMatchers.Select(matcher => matcher.Label));
        WalkAndListCertainReceivers(route, ContentDigest.Compute([condition, "if", assumption]), parentTimes);
        return route.Continues ? condition : ContentDigest.Compute([condition, "unless", assumption]);
    }

    /// <summary>Returns false if the route cannot match. If absent labels are the only cause, records those labels.</summary>
    private bool MatchOrRecordMissingLabels(RouteNode route)
    {
        var failingMatchers = route.Matchers.Where(matcher => matcher.Condition.Matches(labels) == false).ToList();
        var failsOnPresentLabel = failingMatchers.Exists(matcher => labels.KnownValues.ContainsKey(matcher.Label));
        if (!failsOnPresentLabel)
        {
            _missingLabels.AddRange(failingMatchers.Select(matcher => matcher.Label));
        }

        return failingMatchers.Count == 0;
    }
}
