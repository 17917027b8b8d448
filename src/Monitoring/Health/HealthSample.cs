using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>Reads the health of one kind of server. <see cref="HealthObserver"/> decides when to sample and what to report.</summary>
public interface IHealthProbe
{
    ImmutableArray<HealthCheck> Checks { get; }

    /// <summary>The time that a server needs to apply a configuration that it has loaded.</summary>
    TimeSpan SettleTime { get; }

    /// <summary>
    /// True if the replicas divide the deliveries among themselves, so that only the sum of their counters shows whether a destination
    /// works. The samples of such a probe contain only deliveries.
    /// </summary>
    bool SendsAsCluster { get; }

    /// <summary>Returns a value that changes whenever the server loads a different configuration.</summary>
    string IdentifyConfiguration(ServerLive server);

    /// <summary>Returns the current observations, or null if the server does not respond.</summary>
    Task<HealthSample?> SampleAsync(ServerAddress address, ReplicaLive replica, CancellationToken cancellationToken);
}

/// <summary>The unfiltered observations of one server at one time.</summary>
/// <param name="LoadedAt">The Unix time of the last successful reload, or null if the server does not report it.</param>
public sealed record HealthSample(ImmutableArray<CheckSample> Checks, double? LoadedAt);

public sealed record CheckSample(HealthCheck Check)
{
    /// <summary>False if the request for this check has failed.</summary>
    public bool IsObserved { get; init; } = true;

    public ImmutableArray<HealthProblem> Problems { get; init; } = [];

    /// <summary>The keys of the items that have neither passed nor failed since the last reload.</summary>
    public ImmutableHashSet<string> Undecided { get; init; } = [];

    /// <inheritdoc cref="HealthResult.Working"/>
    public ImmutableHashSet<string> Working { get; init; } = [];

    /// <summary>The keys of the configured items that show no success, such as a job whose targets have not been discovered.</summary>
    public ImmutableHashSet<string> Unproven { get; init; } = [];

    public ImmutableArray<DeliveryCounters> Deliveries { get; init; } = [];

    /// <summary>The problem to report if all destinations fail, or null to report each destination's own problem.</summary>
    public HealthProblem? TotalFailure { get; init; }

    /// <summary>True if the server is about to do the work that the check judges, such as evaluating a rule for the first time.</summary>
    public bool AwaitsEvidence { get; init; }
}

/// <summary>The counters of one destination. A probe reports totals, which the observer turns into increases.</summary>
/// <param name="Id">Identifies the destination in one process. Never shown, because it may be a URL.</param>
/// <param name="Attempts">The number of attempts, in the same unit as the failures.</param>
/// <param name="Failures">The number of failed attempts, which the server may have retried.</param>
/// <param name="Lost">The number of deliveries that the server has given up on.</param>
public sealed record DeliveryCounters(string Id, HealthProblem Problem, double Attempts, double Failures, double Lost = 0)
{
    /// <summary>True if several destinations may share the counters. One success then does not prove that a failure has ended.</summary>
    public bool IsShared { get; init; }

    /// <summary>True if a replica has reloaded during the increase, even if it has loaded the same configuration again.</summary>
    internal bool SpansReload { get; init; }

    /// <summary>True if the sum lacks a replica, which may be the one that has sent successfully.</summary>
    internal bool IsPartial { get; init; }
}
