namespace GitOpsOperator.Preview;

/// <summary>A receiver, as one route notifies it.</summary>
/// <param name="Integrations">The type and a digest of each integration's destination, as <c>TYPE:DIGEST</c> with spaces between.</param>
/// <param name="Mutings">A digest of each time interval that mutes the route, with spaces between.</param>
public readonly record struct AlertReceiver(string Name, string Integrations, string Mutings = "")
{
    /// <summary>False if the receiver discards its alerts.</summary>
    public bool HasIntegrations => Integrations.Length > 0;

    /// <summary>Omits the digests, because they are computed from credentials.</summary>
    public override string ToString() => HasIntegrations ? Name : $"{Name} (no integrations)";
}

/// <summary>The receivers of the alerts that one rule fires.</summary>
/// <param name="Receivers">The receivers that certainly get an alert.</param>
public sealed record AlertRoute(ImmutableArray<AlertReceiver> Receivers)
{
    /// <summary>The receivers that get an alert only if its series has certain labels.</summary>
    public ImmutableArray<AlertReceiver> ConditionalReceivers { get; init; } = [];

    /// <summary>Each route that can notify a receiver.</summary>
    public ImmutableArray<Notification> Notifications { get; init; } = [];

    /// <summary>The names of the series labels that decide among the <see cref="ConditionalReceivers"/> receivers.</summary>
    public ImmutableArray<string> DecidingLabels { get; init; } = [];

    /// <summary>A digest of the routes that decide among the <see cref="ConditionalReceivers"/> receivers.</summary>
    public string ConditionsDigest { get; init; } = "";

    /// <summary>The labels that the alert lacks, and without which a route does not match.</summary>
    public ImmutableArray<string> MissingLabels { get; init; } = [];

    /// <summary>The reasons why the receivers may be incomplete or wrong, as sentences without periods.</summary>
    public ImmutableArray<string> Caveats { get; init; } = [];

    /// <summary>True if relabeling drops an alert before it is routed.</summary>
    public bool IsDropped { get; init; }

    /// <summary>True if at least one of the replayed alerts causes no notification.</summary>
    public bool LosesAlerts { get; init; }

    public IEnumerable<AlertReceiver> PossibleReceivers => Receivers.Concat(ConditionalReceivers);

    /// <summary>True if it is certain that the alert causes no notification.</summary>
    public bool IsUndelivered => Caveats.IsEmpty && !PossibleReceivers.Any(receiver => receiver.HasIntegrations);

    public static AlertRoute CreateUnknown(string reason) => new([]) { Caveats = [reason] };

    /// <summary>Combines the routes of several alerts or destinations.</summary>
    public static AlertRoute Combine(IReadOnlyCollection<AlertRoute> routes) =>
        new([.. routes.SelectMany(route => route.Receivers).Distinct()])
        {
            ConditionalReceivers =
            [
                .. routes.SelectMany(route => route.ConditionalReceivers).Except(routes.SelectMany(route => route.Receivers)),
            ],
            Notifications = [.. routes.SelectMany(route => route.Notifications).Distinct()],
            DecidingLabels = [.. routes.SelectMany(route => route.DecidingLabels).Distinct()],
            IsDropped = routes.Any(route => route.IsDropped),
            ConditionsDigest = string.Concat(routes.Select(route => route.ConditionsDigest)),
            MissingLabels = [.. routes.SelectMany(route => route.MissingLabels).Distinct()],
            Caveats = [.. routes.SelectMany(route => route.Caveats).Distinct()],
        };

    /// <summary>Returns true if both routes list the same receivers. The conditions and integrations may still differ.</summary>
    public bool HasSameReceivers(AlertRoute other) =>
        ListNames(Receivers).SetEquals(ListNames(other.Receivers))
        && ListNames(ConditionalReceivers).SetEquals(ListNames(other.ConditionalReceivers))
        && IsUndelivered == other.IsUndelivered;

    private static HashSet<string> ListNames(ImmutableArray<AlertReceiver> receivers) => [.. receivers.Select(receiver => $"{receiver}")];
}
