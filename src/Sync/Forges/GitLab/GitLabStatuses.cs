using System.Net;

namespace GitOpsOperator.Sync.Forges.GitLab;

/// <summary>
/// Sets commit statuses on GitLab, which treats each status as a pipeline job. GitLab rejects an attempt to set a pending status to pending
/// again. If the job has already finished, each update adds another job to the pipeline. This class therefore reads the current status
/// first and writes only if the status has changed.
/// </summary>
internal sealed class GitLabStatuses(ForgeApi api, TimeProvider time)
{
    private const int MaxDescriptionLength = 255;

    /// <summary>
    /// The number of attempts to set a status. GitLab processes the status updates of a commit one at a time, and rejects updates that wait
    /// too long.
    /// </summary>
    private const int MaxTries = 3;

    private static readonly TimeSpan BetweenTries = TimeSpan.FromSeconds(1);

    /// <param name="project">The ID of the merge request's target project.</param>
    /// <returns>False if this account cannot set the status, for example on a fork.</returns>
    public async Task<bool> SetAsync(long project, PullRequest pull, CommitStatus status, CancellationToken cancellationToken)
    {
        var requestPath = $"projects/{project}/merge_requests/{pull.Number}";
        var request = await api.FindAsync<GitLabMergeRequest>(HttpMethod.Get, requestPath, null, cancellationToken);
        if (request?.Sha != pull.Head)
        {
            // A newer push replaced the reviewed commit. The new head commit will receive its own status.
            return true;
        }

        // The pipelines of a fork belong to the fork's project, so the status must be set in the source project.
        if (request.SourceProjectId is not { } source)
        {
            return false;
        }

        var state = StateOf(status.State);
        var description = status.DescriptionWithin(MaxDescriptionLength);
        if (await IsAlreadySetAsync(source, pull.Head, status.Context, state, description, cancellationToken) is not { } isSaid)
        {
            return false;
        }

        if (isSaid)
        {
            return true;
        }

        var pipeline = (
            await api.SendRequestAsync<List<GitLabPipeline>>(HttpMethod.Get, $"{requestPath}/pipelines", null, cancellationToken)
        )
            .Where(pipeline => pipeline.Sha == pull.Head && (pipeline.ProjectId ?? source) == source)
            .MaxBy(pipeline => pipeline.Id);
        var answer = await PostAsync(pipeline?.Id, pipeline?.Ref);
        if (answer.Status == HttpStatusCode.NotFound && pipeline is not null)
        {
            // The pipeline was deleted or does not match this commit, so retry without the pipeline ID.
            answer = await PostAsync(null, null);
        }

        return answer.Status switch
        {
            < HttpStatusCode.MultipleChoices => true,
            HttpStatusCode.BadRequest when answer.Said.Contains("Cannot transition", StringComparison.OrdinalIgnoreCase) => true,
            HttpStatusCode.Forbidden or HttpStatusCode.NotFound when source != project => false,
            _ => throw api.Error(answer),
        };

        async Task<ForgeResponse> PostAsync(long? pipelineId, string? reference)
        {
            var body = new
            {
                state,
                name = status.Context,
                description,
                target_url = status.Url,
                @ref = reference ?? request.SourceBranch,
                pipeline_id = pipelineId,
            };
            for (var attempt = 1; ; attempt++)
            {
                var answer = await api.SendRequestAsync(
                    HttpMethod.Post,
                    $"projects/{source}/statuses/{pull.Head}",
                    body,
                    cancellationToken
                );
                if (answer.Status != HttpStatusCode.Conflict || attempt == MaxTries)
                {
                    return answer;
                }

                await Task.Delay(BetweenTries, time, cancellationToken);
            }
        }
    }

    /// <summary>Returns whether the commit already has this status, or null if the token cannot access the project.</summary>
    private async Task<bool?> IsAlreadySetAsync(
        long project,
        string commit,
        string name,
        string state,
        string description,
        CancellationToken cancellationToken
    )
    {
        var path = $"projects/{project}/repository/commits/{commit}/statuses?name={Uri.EscapeDataString(name)}&per_page=100";
        var answer = await api.SendRequestAsync(HttpMethod.Get, path, null, cancellationToken);
        if (answer.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            return null;
        }

        var standing = api.Read<List<GitLabStatus>>(answer).Where(status => status.Name == name).MaxBy(status => status.Id);

        // GitLab cannot change the description of a pending status.
        return standing?.Status == state && (state == "pending" || standing.Description == description);
    }

    private static string StateOf(CommitState state) =>
        state switch
        {
            CommitState.Success or CommitState.Notice => "success",
            CommitState.Failure => "failed",
            _ => "pending",
        };
}
