namespace GitOpsOperator.Preview;

/// <param name="HasIntegrations">False if the receiver discards its alerts.</param>
public readonly record struct AlertReceiver(string Name, bool HasIntegrations);

/// <summary>The receivers of the alerts that one rule fires.</summary>
/// <param name="Receivers">The receivers that certainly get an alert.</param>
public sealed record AlertRoute(ImmutableArray<AlertReceiver> Receivers)
{
    /// <summary>The receivers that get an alert only if its series has certain labels.</summary>
    public ImmutableArray<AlertReceiver> ConditionalReceivers { get; init; } = [];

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

    /// <summary>True if it is certain that the alert causes no notification.</summary>
    public bool IsUndelivered => Caveats.IsEmpty && !Receivers.Concat(ConditionalReceivers).Any(receiver => receiver.HasIntegrations);

    public static AlertRoute CreateUnknown(string reason) => new([]) { Caveats = [reason] };

    /// <summary>Combines the routes of several alerts or destinations.</summary>
    public static AlertRoute Combine(IReadOnlyCollection<AlertRoute> routes) =>
        new([.. routes.SelectMany(route => route.Receivers).Distinct()])
        {
            ConditionalReceivers =
            [
                .. routes.SelectMany(route => route.ConditionalReceivers).Except(routes.SelectMany(route => route.Receivers)),
            ],
            DecidingLabels = [.. routes.SelectMany(route => route.DecidingLabels).Distinct()],
            IsDropped = routes.Any(route => route.IsDropped),
            ConditionsDigest = string.Concat(routes.Select(route => route.ConditionsDigest)),
            MissingLabels = [.. routes.SelectMany(route => route.MissingLabels).Distinct()],
            Caveats = [.. routes.SelectMany(route => route.Caveats).Distinct()],
        };

    /// <summary>Returns true if both routes have the same receivers. The conditions may still differ.</summary>
    public bool HasSameReceivers(AlertRoute other) =>
        Receivers.ToHashSet().SetEquals(other.Receivers)
        && ConditionalReceivers.ToHashSet().SetEquals(other.ConditionalReceivers)
        && IsUndelivered == other.IsUndelivered;
}
