using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Reports the result of a pull request review as a GitHub check run. A check run can also display findings as line annotations. Only
/// GitHub Apps can create check runs. If a required check exists both as a check run and as a commit status, GitHub requires both to pass.
/// The operator therefore never creates both for one commit. See "Troubleshooting required status checks" on docs.github.com.
/// </summary>
/// <param name="repository">The path of the repository in the API.</param>
internal sealed class GitHubChecks(GitHubConnection connection, string repository)
{
    /// <summary>
    /// The maximum number of annotations that GitHub accepts per request. Each further request adds its annotations to the check run.
    /// </summary>
    private const int PageSize = 50;

    /// <returns>
    /// True if the check run was created or updated. False if the commit already has a commit status with the same name, or if the App
    /// lacks the checks permission. After a false result, the caller must set a commit status instead.
    /// </returns>
    public async Task<bool> TrySetAsync(string commit, CommitStatus status, CancellationToken cancellationToken)
    {
        var annotations = GitHubCheckOutput.CreateAnnotations(status.Findings);
        var runExists = false;
        try
        {
            var latestRun = await FindLatestRunAsync(commit, status.Context, cancellationToken);
            runExists = latestRun is not null;
            if (!runExists && await HasStatusAsync(commit, status.Context, cancellationToken))
            {
                return false;
            }

            // GitHub cannot remove annotations or restart a completed check run, so create a new check run in those cases. If several check
            // runs have the same name, GitHub uses the newest.
            var digest = ComputeDigest(annotations);
            var isRestart = status.State == CommitState.Pending && latestRun?.Status == "completed";
            var run = latestRun?.ExternalId == digest && !isRestart ? latestRun : null;

            // A previous request may have succeeded although its response was lost, so skip the annotations that GitHub already has.
            var sentCount = run?.Output?.AnnotationsCount ?? 0;
            do
            {
                var output = GitHubCheckOutput.Create(status, [.. annotations.Skip(sentCount).Take(PageSize)]);
                run = await UpsertRunAsync(run, commit, digest, status, output, cancellationToken);
                runExists = true;
                sentCount += PageSize;
            } while (sentCount < annotations.Length);

            return true;
        }
        catch (ForgeException error) when (!runExists && error.Kind == ForgeErrorKind.Forbidden)
        {
            return false;
        }
    }

    /// <summary>Returns a digest of the annotations, which is stored as the check run's external ID.</summary>
    private static string ComputeDigest(ImmutableArray<GitHubAnnotation> annotations)
    {
        var text = string.Join('\n', annotations.Select(line => $"{line.Path}:{line.StartLine}:{line.AnnotationLevel}:{line.Message}"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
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
        var body = new
        {
            Name = status.Context,
            HeadSha = run is null ? commit : null,
            ExternalId = digest,
            DetailsUrl = status.Url,
            Status = conclusion is null ? "in_progress" : "completed",
            Conclusion = conclusion,
            Output = output,
        };
        var (method, path) = run is null ? (HttpMethod.Post, "check-runs") : (HttpMethod.Patch, $"check-runs/{run.Id}");
        return connection.Api.SendRequestAsync<GitHubCheckRun>(method, $"{repository}/{path}", body, cancellationToken);
    }

    /// <returns>The newest check run that this App created with the given name, or null if no such run exists.</returns>
    private async Task<GitHubCheckRun?> FindLatestRunAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var login = await connection.GetLoginAsync(cancellationToken);
        var path = $"{repository}/commits/{commit}/check-runs?check_name={Uri.EscapeDataString(context)}&per_page=100";
        var list = await connection.Api.SendRequestAsync<GitHubCheckRunList>(HttpMethod.Get, path, null, cancellationToken);
        return list.CheckRuns!.Where(run => string.Equals(run?.App?.Login, login, StringComparison.OrdinalIgnoreCase))
            .MaxBy(run => run!.Id);
    }

    private async Task<bool> HasStatusAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var path = $"{repository}/commits/{commit}/status?per_page=100";
        var combined = await connection.Api.SendRequestAsync<GitHubCombinedStatus>(HttpMethod.Get, path, null, cancellationToken);
        return combined.Statuses!.Any(status => status?.Context == context);
    }
}
