using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.State;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>Serves the read-only status API, which returns the same data as the web UI.</summary>
internal sealed class ReportRoutes(string operatorId, string version, string configMap, OperatorState state, TimeProvider time)
{
    public const string Status = "/api/status";

    /// <summary>
    /// The query parameter of <see cref="Status"/> that specifies a commit. The response reports for each repository whether that commit is
    /// applied.
    /// </summary>
    public const string Revision = "revision";

    private readonly DateTimeOffset _started = time.GetUtcNow();

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(
            Status,
            (HttpContext context, string? revision) =>
                Results.Json(Written(ViewerFilter.GetViewer(context), revision), OperatorStatusDto.Json)
        );
    }

    private OperatorStatusDto Written(Viewer viewer, string? revision)
    {
        var now = time.GetUtcNow();
        return new()
        {
            Time = DriftTime.Shown(now),
            Operator = new()
            {
                Id = operatorId,
                Version = version,
                Started = DriftTime.Shown(_started),
                IsActive = state.Leadership.IsLeader,
                Leader = state.Leadership.Holder,
                Stopped = state.StoppedBecause,
                ConfigMap = configMap,
                Request =
                    state.HandledRequest is { } request && (viewer.SeesAll || request.Repositories.Any(viewer.Sees))
                        ? new()
                        {
                            Value = request.Value,
                            Repositories = [.. request.Repositories.Where(viewer.Sees)],
                            Error = request.Error,
                            GoesOn = request.GoesOn ? true : null,
                        }
                        : null,
            },
            Repositories =
            [
                .. state
                    .Repositories.All.Where(repository => viewer.Sees(repository.Name))
                    .Select(repository => new RepositoryStatusDto
                    {
                        Name = repository.Name,
                        Url = repository.Url,
                        Revision = repository.Report.Revision,
                        HasRevision = revision is null
                            ? null
                            : repository.Commits.Any(commit => commit.StartsWith(revision, StringComparison.OrdinalIgnoreCase)),
                        Polled = repository.LastPolled is { } polled ? DriftTime.Shown(now - time.GetElapsedTime(polled)) : null,
                        Error = repository.Report.Error,
                        ReadPlain = repository.Report.IsReadPlain ? true : null,
                        ReadAsKustomizeV1 = repository.Report.IsReadAsKustomizeV1,
                        StatusError = state.NotWritten.GetValueOrDefault(repository.Name),
                        Rollout = RolloutReportDto.FromReport(repository.Report.Rollout),
                        Findings = [.. repository.Report.ListedFindings.Select(finding => finding.ToString())],
                    }),
            ],
            // Read the clusters after the repositories. A revision is published only after its clusters have been marked as pending.
            Clusters = [.. ReportedCluster.All(state).Where(cluster => viewer.Sees(cluster.Repository)).Select(Written)],
        };
    }

    private static ClusterReportDto Written(ReportedCluster cluster)
    {
        var written = ClusterReportDto.Complete(cluster.Report);
        written.Repository = cluster.Repository;
        written.Pending = cluster.IsPending ? true : null;
        return written;
    }
}
