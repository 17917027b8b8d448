using System.Collections.Concurrent;

namespace GitOpsOperator.Operator.State;

/// <summary>
/// All that the operator knows, in one place: what follows repositories, clusters, pull requests and the Lease writes it, and what shows it
/// (status branch, custom resources, page, metrics, comments) only reads.
/// </summary>
internal sealed class OperatorState
{
    private volatile bool _isLiveStateKnown;
    private volatile string? _stoppedBecause;
    private volatile HandledRequest? _handledRequest;

    public OperatorState(LeadershipState leadership, RepositorySnapshots repositories)
    {
        Leadership = leadership;
        Repositories = repositories;

        // Before anybody else hears of the poll: what was found in documents is a part of their clusters' reports.
        repositories.Polled += repository => Clusters.SetFindings(repository, repositories[repository].Report.Findings);
    }

    public ClusterReportStore Clusters { get; } = new();

    public RepositorySnapshots Repositories { get; }

    /// <summary>Why the status of a repository is not written back, by the name of the repository; none where it is.</summary>
    public ConcurrentDictionary<string, string> NotWritten { get; } = [];

    public OpenPullRequests PullRequests { get; } = new();

    public LeadershipState Leadership { get; }

    /// <summary>What is in Kubernetes has been listed for the first time.</summary>
    public bool IsLiveStateKnown
    {
        get => _isLiveStateKnown;
        set => _isLiveStateKnown = value;
    }

    /// <summary>What came of the last request to reconcile now; null before the first.</summary>
    public HandledRequest? HandledRequest
    {
        get => _handledRequest;
        set => _handledRequest = value;
    }

    /// <summary>Why nothing is changed, where somebody has thrown the stop switch.</summary>
    public string? StoppedBecause
    {
        get => _stoppedBecause;
        set => _stoppedBecause = value;
    }
}
