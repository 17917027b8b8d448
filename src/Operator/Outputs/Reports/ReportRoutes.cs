using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Viewers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>Serves the read-only status API, which returns the same data as the web UI.</summary>
internal sealed class ReportRoutes(string operatorId, string version, string configMap, OperatorState state, TimeProvider time)
{
    /// <summary>Increment this value if the CLI of the previous release would misread a response, or the other way around.</summary>
    public const int Protocol = 2;

    public const string Status = "/api/status";

    /// <summary>
    /// The query parameter of <see cref="Status"/> that specifies a commit. The response reports for each repository whether that commit is
    /// applied.
    /// </summary>
    public const string Revision = "revision";

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Status, (HttpContext context, string? revision) =>
            Results.Json(CreateStatus(ViewerFilter.GetViewer(context), revision), OperatorStatusDto.Json)
        );
    }

    private OperatorStatusDto CreateStatus(Viewer viewer, string? revision)
    {
        var now = time.GetUtcNow();
        return new()
        {
            Time = DriftTime.ToText(now),
            Operator = new()
            {
                Id = operatorId,
                Version = version,
                Protocol = Protocol,
                Started = DriftTime.ToText(_startedAt),
                IsActive = state.Leadership.IsLeader,
                Leader = state.Leadership.Holder,
                Stopped = state.StopReason,
                ConfigMap = configMap,
                Request = FindVisibleReconcileRequest(viewer),
            },
            Repositories = [.. viewer.ListRepositories(state).Select(repository => ToRepositoryDto(viewer, repository, revision, now))],
            // Read the clusters after the repositories. A revision is published only after its clusters have been marked as pending.
            Clusters =
            [
                .. ReportedCluster
                    .ListAll(state)
                    .Where(cluster => viewer.CanView(cluster.Repository, cluster.Report.Cluster))
                    .Select(ToDto),
            ],
        };
    }

    private ReconcileRequestDto? FindVisibleReconcileRequest(Viewer viewer)
    {
        if (state.HandledRequest is not { } request)
        {
            return null;
        }

        var visibleRepositories = viewer.ListRepositories(state).Select(source => source.Name).Intersect(request.Repositories).ToList();
        var namesHiddenCluster =
            ClusterKey.TryParse(request.Value.Trim().Split(' ')[^1], out var target) && !viewer.CanViewNamespace(target.Namespace);
        if (namesHiddenCluster || (!viewer.CanViewAll && visibleRepositories.Count == 0))
        {
            return null;
        }

        return new()
        {
            Value = request.Value,
            Repositories = visibleRepositories,
            Error = request.Error,
            GoesOn = request.IsInProgress ? true : null,
        };
    }

    private RepositoryStatusDto ToRepositoryDto(Viewer viewer, RepositorySnapshot repository, string? revision, DateTimeOffset now) =>
        new()
        {
            Name = repository.Name,
            Url = repository.Url,
            Revision = repository.Report.Revision,
            HasRevision = revision is null
                ? null
                : repository.Commits.Any(commit => commit.StartsWith(revision, StringComparison.OrdinalIgnoreCase)),
            Polled = repository.LastPolled is { } polledAt ? DriftTime.ToText(now - time.GetElapsedTime(polledAt)) : null,
            Error = repository.Report.Error,
            ErrorKind = repository.Report.ErrorKind?.ToString(),
            ReadPlain = repository.Report.IsReadPlain ? true : null,
            PullRequestError = viewer.Redact(state.PullRequests.FindError(repository.Name)),
            StatusError = viewer.Redact(state.StatusWriteErrors.GetValueOrDefault(repository.Name)),
            Rollout = RolloutReportDto.FromReport(repository.Report.Rollout),
            Findings = [.. repository.Report.ListedFindings.Select(finding => finding.ToString())],
            FindingDetails = [.. repository.Report.ListedFindings.Select(RepositoryFindingDto.FromFinding)],
        };

    private static ClusterReportDto ToDto(ReportedCluster cluster)
    {
        var dto = ClusterReportDto.FromFullReport(cluster.Report);
        dto.Repository = cluster.Repository;
        dto.Pending = cluster.IsPending ? true : null;
        return dto;
    }
}
