using System.Net;

namespace GitOpsOperator.Sync.Forges.GitLab;

/// <summary>
/// Describes the pipelines that decide whether a merge request can be merged. GitLab's "Pipelines must succeed" setting checks only the
/// head pipeline. Each new pipeline replaces the head pipeline, and does not inherit its commit statuses.
/// </summary>
/// <param name="DisplacedCiPipeline">
/// The CI pipeline that GitLab would normally use, if the head pipeline is missing or external. Null in all other cases.
/// </param>
internal sealed record GitLabMergeGate(GitLabMergeRequest Request, GitLabPipeline? DisplacedCiPipeline)
{
    public GitLabPipeline? HeadPipeline => Request.HeadPipeline;

    /// <summary>True if GitLab CI has created a pipeline for any commit of the merge request.</summary>
    public bool UsesCi => HeadPipeline is { IsExternal: false } || DisplacedCiPipeline is not null;

    /// <summary>A value that changes whenever the operator may have to set its status again.</summary>
    public string StatusTargetFingerprint =>
        $"{HeadPipeline?.Id} {HeadPipeline?.IsSkipped} {HeadPipeline?.HasFailedToStart} "
        + $"{DisplacedCiPipeline?.Id} {DisplacedCiPipeline?.HasSucceeded}";

    /// <returns>The gate, or null if the merge request does not exist.</returns>
    public static async Task<GitLabMergeGate?> ReadAsync(ForgeApi api, long projectId, int number, CancellationToken cancellationToken)
    {
        var path = $"projects/{projectId}/merge_requests/{number}";
        if (await api.FindAsync<GitLabMergeRequest>(HttpMethod.Get, path, body: null, cancellationToken) is not { } mergeRequest)
        {
            return null;
        }

        if (mergeRequest.HeadPipeline is { IsExternal: false })
        {
            return new(mergeRequest, DisplacedCiPipeline: null);
        }

        var pipelines = await ListPipelinesAsync(api, $"{path}/pipelines?per_page=100", cancellationToken);

        // GitLab prefers merge request pipelines to branch pipelines, and then the newest pipeline.
        var ciPipelines = pipelines.Where(pipeline => !pipeline.IsExternal);
        var preferredPipeline = ciPipelines.MaxBy(pipeline => (pipeline.IsForMergeRequest, pipeline.Id));
        return new(mergeRequest, DisplacedCiPipeline: preferredPipeline);
    }

    /// <summary>Returns an empty list if access is denied, which can happen if the project has CI/CD disabled.</summary>
    public static async Task<List<GitLabPipeline>> ListPipelinesAsync(ForgeApi api, string path, CancellationToken cancellationToken)
    {
        var response = await api.SendRequestAsync(HttpMethod.Get, path, body: null, cancellationToken);
        return response.Status is HttpStatusCode.Forbidden or HttpStatusCode.NotFound ? [] : api.ReadBody<List<GitLabPipeline>>(response);
    }
}
