using System.Net;

namespace GitOpsOperator.Sync.Forges.GitLab;

/// <summary>
/// Sets commit statuses on GitLab, which treats each status as a job of one pipeline. This class adds the job to the merge request's head
/// pipeline (see <see cref="GitLabMergeGate"/>). If the job has already finished, each update adds another job to the pipeline. This class
/// therefore reads the current status first and writes only if the status has changed.
/// </summary>
internal sealed class GitLabStatuses(ForgeApi api, TimeProvider time)
{
    private const int MaxDescriptionLength = 255;

    /// <summary>GitLab processes the status updates of a commit one at a time, and rejects updates that wait too long.</summary>
    private const int MaxTries = 3;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <param name="targetProjectId">The ID of the merge request's target project.</param>
    /// <returns>False if this account cannot set the status, for example on a fork.</returns>
    public async Task<bool> TrySetOrDeferStatusAsync(
        long targetProjectId,
        PullRequest pull,
        CommitStatus status,
        CancellationToken cancellationToken
    )
    {
        var gate = await GitLabMergeGate.ReadAsync(api, targetProjectId, pull.Number, cancellationToken);
        if (gate is null || gate.Request.Sha != pull.Head)
        {
            // A newer push replaced the reviewed commit. The new head commit will receive its own status.
            return true;
        }

        if (gate.Request.SourceProjectId is not { } sourceProjectId)
        {
            return false;
        }

        var job = CreateJob(status);
        if (
            gate.HeadPipeline is { } headPipeline
            && await IsPipelineForCommitAsync(targetProjectId, headPipeline, pull.Head, cancellationToken)
        )
        {
            var gatedJob = await KeepPendingUntilCiSucceedsAsync(
                targetProjectId,
                gate.DisplacedCiPipeline,
                pull.Head,
                job,
                cancellationToken
            );

            // The pipelines of a fork usually belong to the fork's project, but a maintainer can also run them in the target project.
            var pipelineProjectId = headPipeline.ProjectId ?? sourceProjectId;
            return await TryAddJobToPipelineAsync(targetProjectId, pipelineProjectId, headPipeline, gatedJob, cancellationToken);
        }

        // A status without a pipeline creates an external pipeline, which would satisfy "Pipelines must succeed" in place of CI. If the
        // merge request uses CI, GitLab blocks the merge until it has created a pipeline, and the status is set at that time.
        var isAwaitingCi = gate.UsesCi || await RequiresMergeRequestPipelineAsync(targetProjectId, cancellationToken);
        if (isAwaitingCi)
        {
            return true;
        }

        var sourceBranchJob = job with { Ref = gate.Request.SourceBranch };
        return await TryPostJobAsync(targetProjectId, sourceProjectId, pull.Head, sourceBranchJob, cancellationToken);
    }

    /// <summary>Updates a status in its original pipeline. GitLab would choose the newest one, and leave the first job pending.</summary>
    public async Task SetBranchStatusAsync(
        long projectId,
        string commit,
        string branch,
        CommitStatus status,
        CancellationToken cancellationToken
    )
    {
        var query = $"name={Uri.EscapeDataString(status.Context)}&ref={Uri.EscapeDataString(branch)}&per_page=100";
        var path = $"projects/{projectId}/repository/commits/{commit}/statuses?{query}";
        var statuses = await api.SendRequestAsync<List<GitLabStatus>>(HttpMethod.Get, path, body: null, cancellationToken);
        var currentStatus = statuses.MaxBy(existing => existing.Id);
        var job = CreateJob(status) with { Ref = branch, PipelineId = currentStatus?.PipelineId };
        if (!IsUpToDate(currentStatus, job))
        {
            await TryPostJobAsync(projectId, projectId, commit, job, cancellationToken);
        }
    }

    private static Job CreateJob(CommitStatus status) =>
        new(status.Context, FormatState(status.State), status.TruncateDescription(MaxDescriptionLength), status.Url);

    /// <summary>
    /// Older GitLab versions make an external pipeline the head pipeline even if a merge request pipeline was created a moment earlier.
    /// </summary>
    private async Task<Job> KeepPendingUntilCiSucceedsAsync(
        long targetProjectId,
        GitLabPipeline? ciPipeline,
        string commit,
        Job job,
        CancellationToken cancellationToken
    )
    {
        if (job.State != "success" || ciPipeline is null || ciPipeline.HasSucceeded)
        {
            return job;
        }

        if (!await IsPipelineForCommitAsync(targetProjectId, ciPipeline, commit, cancellationToken))
        {
            return job;
        }

        return job with
        {
            State = "pending",
            Description = $"Pipeline #{ciPipeline.Id} has not succeeded. Retry it, or run a new pipeline",
        };
    }

    /// <summary>
    /// Returns true if the project blocks merges without a successful pipeline, and runs CI for merge requests. A merge request can then
    /// lack a pipeline because GitLab is still creating it, or because the project skips drafts.
    /// </summary>
    private async Task<bool> RequiresMergeRequestPipelineAsync(long targetProjectId, CancellationToken cancellationToken)
    {
        var settings = await ReadSettingsAsync(targetProjectId, cancellationToken);
        var mustPipelinesSucceed = settings.OnlyAllowMergeIfPipelineSucceeds ?? false;
        if (!mustPipelinesSucceed)
        {
            return false;
        }

        var path = $"projects/{targetProjectId}/pipelines?source=merge_request_event&per_page=1";
        var pipelines = await GitLabMergeGate.ListPipelinesAsync(api, path, cancellationToken);
        return pipelines is [{ IsForMergeRequest: true }, ..];
    }

    private Task<GitLabProject> ReadSettingsAsync(long targetProjectId, CancellationToken cancellationToken) =>
        api.SendRequestAsync<GitLabProject>(HttpMethod.Get, $"projects/{targetProjectId}", body: null, cancellationToken);

    /// <summary>
    /// Returns true if a pipeline runs for the given commit. Merged results pipelines and merge trains run on a temporary merge commit, and
    /// the API reveals their source commit only as a parent of that merge commit.
    /// </summary>
    private async Task<bool> IsPipelineForCommitAsync(
        long targetProjectId,
        GitLabPipeline pipeline,
        string commit,
        CancellationToken cancellationToken
    )
    {
        if (pipeline.Sha == commit)
        {
            return true;
        }

        if (!pipeline.IsForMergeResult)
        {
            return false;
        }

        var path = $"projects/{pipeline.ProjectId ?? targetProjectId}/repository/commits/{Uri.EscapeDataString(pipeline.Sha ?? "")}";
        var mergeCommit = await api.FindAsync<GitLabCommit>(HttpMethod.Get, path, body: null, cancellationToken);
        var parentIds = mergeCommit?.ParentIds ?? [];
        return parentIds.Contains(commit);
    }

    /// <param name="pipelineProjectId">The ID of the project that contains the pipeline.</param>
    private async Task<bool> TryAddJobToPipelineAsync(
        long targetProjectId,
        long pipelineProjectId,
        GitLabPipeline pipeline,
        Job job,
        CancellationToken cancellationToken
    )
    {
        var commit = Uri.EscapeDataString(pipeline.Sha!);
        var query = $"name={Uri.EscapeDataString(job.Name)}&pipeline_id={pipeline.Id}&per_page=100";
        var path = $"projects/{pipelineProjectId}/repository/commits/{commit}/statuses?{query}";
        var response = await api.SendRequestAsync(HttpMethod.Get, path, body: null, cancellationToken);
        if (response.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            return false;
        }

        // GitLab ignores the pipeline_id parameter before version 17.8.
        var currentStatus = api.ReadBody<List<GitLabStatus>>(response)
            .Where(status => status.Name == job.Name && status.PipelineId == pipeline.Id)
            .MaxBy(status => status.Id);

        if (IsUpToDate(currentStatus, job))
        {
            return true;
        }

        if (currentStatus is null && await WouldUnblockMergeAsync(targetProjectId, pipeline, cancellationToken))
        {
            return true;
        }

        var pipelineJob = job with { Ref = pipeline.Ref, PipelineId = pipeline.Id };
        return await TryPostJobAsync(targetProjectId, pipelineProjectId, commit, pipelineJob, cancellationToken);
    }

    private static bool IsUpToDate(GitLabStatus? currentStatus, Job job)
    {
        // GitLab cannot change the description of a pending status.
        var canKeepDescription = job.State == "pending" || currentStatus?.Description == job.Description;
        return currentStatus?.Status == job.State && canKeepDescription;
    }

    /// <summary>
    /// Returns true if a pipeline blocks the merge although none of its jobs has run, for example because .gitlab-ci.yml is invalid. GitLab
    /// computes a pipeline's result from its jobs, so one successful commit status would make such a pipeline succeed.
    /// </summary>
    private async Task<bool> WouldUnblockMergeAsync(long targetProjectId, GitLabPipeline pipeline, CancellationToken cancellationToken)
    {
        if (!pipeline.IsSkipped)
        {
            return pipeline.HasFailedToStart;
        }

        var settings = await ReadSettingsAsync(targetProjectId, cancellationToken);
        var canMergeIfSkipped = settings.AllowMergeOnSkippedPipeline ?? false;
        return !canMergeIfSkipped;
    }

    private async Task<bool> TryPostJobAsync(
        long targetProjectId,
        long pipelineProjectId,
        string commit,
        Job job,
        CancellationToken cancellationToken
    )
    {
        var path = $"projects/{pipelineProjectId}/statuses/{commit}";
        var response = await api.SendRequestAsync(HttpMethod.Post, path, job, cancellationToken);
        for (var attempt = 1; response.Status == HttpStatusCode.Conflict && attempt < MaxTries; attempt++)
        {
            await Task.Delay(RetryInterval, time, cancellationToken);
            response = await api.SendRequestAsync(HttpMethod.Post, path, job, cancellationToken);
        }

        var isForkProject = pipelineProjectId != targetProjectId;
        return response.Status switch
        {
            < HttpStatusCode.MultipleChoices => true,
            HttpStatusCode.BadRequest when response.ErrorMessage.Contains("Cannot transition", StringComparison.OrdinalIgnoreCase) => true,
            HttpStatusCode.Forbidden or HttpStatusCode.NotFound when isForkProject => false,
            HttpStatusCode.Forbidden => throw new ForgeException(
                ForgeErrorKind.Forbidden,
                $"Cannot set a commit status on {Redaction.Sanitize(job.Ref ?? "")}: GitLab returned HTTP 403. If the branch is "
                    + "protected, allow the token's user to merge into that branch. Otherwise, grant the token the api scope and at least "
                    + "the Developer role."
            ),
            HttpStatusCode.NotFound => throw new ForgeException(
                ForgeErrorKind.NotFound,
                $"Cannot set a commit status on {Redaction.Sanitize(job.Ref ?? "")}: GitLab cannot find the commit or its pipeline. "
                    + "The operator retries automatically. If the error persists, run a new pipeline."
            ),
            _ => throw api.CreateException(response),
        };
    }

    private static string FormatState(CommitState state) =>
        state switch
        {
            CommitState.Success or CommitState.Notice => "success",
            CommitState.Failure => "failed",
            CommitState.Canceled => "canceled",
            _ => "pending",
        };

    /// <summary>The body of a request that sets a commit status.</summary>
    private sealed record Job(string Name, string State, string Description, string? TargetUrl)
    {
        public string? Ref { get; init; }

        public long? PipelineId { get; init; }
    }
}
