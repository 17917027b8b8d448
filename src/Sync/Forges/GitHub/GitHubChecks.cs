using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Reports the result of a pull request review as a GitHub check run. A check run can also display findings as line annotations. Only
/// GitHub Apps can create check runs. If a required check exists both as a check run and as a commit status, GitHub requires both to pass.
/// The operator therefore never creates both for one commit. See "Troubleshooting required status checks" on docs.github.com.
/// </summary>
/// <param name="repositoryPath">The path of the repository in the API.</param>
internal sealed class GitHubChecks(GitHubConnection connection, string repositoryPath)
{
    /// <summary>
    /// The maximum number of annotations that GitHub accepts per request. Each further request adds its annotations to the check run.
    /// </summary>
    private const int PageSize = 50;

    /// <returns>
    /// True if the check run was created or updated. False if the commit already has a commit status with the same name, or if the App
    /// lacks the checks permission. After a false result, the caller must set a commit status instead.
    /// </returns>
    public async Task<bool> TryPublishCheckRunAsync(string commit, CommitStatus status, CancellationToken cancellationToken)
    {
        var annotations = GitHubCheckOutput.CreateAnnotations(status.Findings);
        var hasCheckRun = false;
        try
        {
            var latestRun = await FindLatestRunAsync(commit, status.Context, cancellationToken);
            hasCheckRun = latestRun is not null;
            if (!hasCheckRun && await HasCommitStatusAsync(commit, status.Context, cancellationToken))
            {
                return false;
            }

            // GitHub cannot remove annotations or restart a completed check run, so create a new check run in those cases. If several check
            // runs have the same name, GitHub uses the newest.
            var digest = ComputeDigest(annotations);
            var isRestart = status.State == CommitState.Pending && latestRun?.Status == "completed";
            var canReuseLatestRun = latestRun?.ExternalId == digest && !isRestart;
            var run = canReuseLatestRun ? latestRun : null;

            // A previous request may have succeeded although its response was lost, so skip the annotations that GitHub already has.
            var sentAnnotationCount = run?.Output?.AnnotationsCount ?? 0;
            do
            {
                var output = GitHubCheckOutput.Create(status, [.. annotations.Skip(sentAnnotationCount).Take(PageSize)]);
                run = await UpsertRunAsync(run, commit, digest, status, output, cancellationToken);
                hasCheckRun = true;
                sentAnnotationCount += PageSize;
            } while (sentAnnotationCount < annotations.Length);

            return true;
        }
        catch (ForgeException error) when (!hasCheckRun && error.Kind == ForgeErrorKind.Forbidden)
        {
            return false;
        }
    }

    /// <summary>Returns a digest of the annotations, which is stored as the check run's external ID.</summary>
    private static string ComputeDigest(ImmutableArray<GitHubAnnotation> annotations)
    {
        const int DigestLength = 32;
        var lines = annotations.Select(annotation =>
            $"{annotation.Path}:{annotation.StartLine}:{annotation.AnnotationLevel}:{annotation.Message}"
        );
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
        return Convert.ToHexStringLower(hash)[..DigestLength];
    }

    private Task<GitHubCheckRun> UpsertRunAsync(
        GitHubCheckRun? run,
        string commit,
        string digest,
        CommitStatus status,
        GitHubCheckOutput output,
        CancellationToken cancellationToken
    )
    {
        var conclusion = status.State switch
        {
            CommitState.Success => "success",
            CommitState.Notice => "neutral",
            CommitState.Failure => "failure",
            CommitState.ActionRequired => "action_required",
            _ => null,
        };
        var commitOfNewRun = run is null ? commit : null;
        var runStatus = conclusion is null ? "in_progress" : "completed";
        var body = new
        {
            Name = status.Context,
            HeadSha = commitOfNewRun,
            ExternalId = digest,
            DetailsUrl = status.Url,
            Status = runStatus,
            Conclusion = conclusion,
            Output = output,
        };
        var (method, path) = run is null ? (HttpMethod.Post, "check-runs") : (HttpMethod.Patch, $"check-runs/{run.Id}");
        return connection.Api.SendRequestAsync<GitHubCheckRun>(method, $"{repositoryPath}/{path}", body, cancellationToken);
    }

    /// <returns>The newest check run that this App created with the given name, or null if no such run exists.</returns>
    private async Task<GitHubCheckRun?> FindLatestRunAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var login = await connection.GetLoginAsync(cancellationToken);
        var path = $"{repositoryPath}/commits/{commit}/check-runs?check_name={Uri.EscapeDataString(context)}&per_page=100";
        var runList = await connection.Api.SendRequestAsync<GitHubCheckRunList>(HttpMethod.Get, path, body: null, cancellationToken);
        var runsOfThisApp = runList.CheckRuns!.Where(run => string.Equals(run?.App?.Login, login, StringComparison.OrdinalIgnoreCase));
        return runsOfThisApp.MaxBy(run => run!.Id);
    }

    private async Task<bool> HasCommitStatusAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var path = $"{repositoryPath}/commits/{commit}/status?per_page=100";
        var combinedStatus = await connection.Api.SendRequestAsync<GitHubCombinedStatus>(
            HttpMethod.Get,
            path,
            body: null,
            cancellationToken
        );
        return combinedStatus.Statuses!.Any(status => status?.Context == context);
    }
}
