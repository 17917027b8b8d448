using System.Collections.Concurrent;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// The operator's shared state. This state is written by the components that track repositories, clusters, pull requests and the Lease. The
/// outputs (status branch, custom resources, web UI, metrics and comments) only read the state.
/// </summary>
internal sealed class OperatorState
{
    private volatile bool _isLiveStateKnown;
    private volatile string? _stopReason;
    private volatile HandledRequest? _handledRequest;

    public OperatorState(LeadershipState leadership, RepositorySnapshots repositories)
    {
        Leadership = leadership;
        Repositories = repositories;

        // Register this handler before any other. Other handlers read the cluster reports, which must already include the new validation
        // messages.
        repositories.Polled += repository => Clusters.SetFindings(repository, repositories[repository].Report.Findings);
    }

    public ClusterReportStore Clusters { get; } = new();

    /// <summary>The repositories, and <see cref="AppliedSource"/> if it is enabled.</summary>
    public RepositorySnapshots Repositories { get; }

    public AppliedObjects Applied { get; init; } = new([]);

    /// <summary>
    /// The error from the last write to each status branch, keyed by repository name. Repositories without an error have no entry.
    /// </summary>
    public ConcurrentDictionary<string, string> StatusWriteErrors { get; } = [];

    public PullReports PullRequests { get; } = new();

    public LeadershipState Leadership { get; }

    /// <summary>Whether the initial listing of Kubernetes objects has completed.</summary>
    public bool IsLiveStateKnown
    {
        get => _isLiveStateKnown;
        set => _isLiveStateKnown = value;
    }

    /// <summary>The result of the last reconcile request, or null if no request has been made.</summary>
    public HandledRequest? HandledRequest
    {
        get => _handledRequest;
        set => _handledRequest = value;
    }

    /// <summary>The reason why a user stopped the operator, or null if it is not stopped.</summary>
    public string? StopReason
    {
        get => _stopReason;
        set => _stopReason = value;
    }
}
