using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Octokit;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Reports the result of a pull request review as a GitHub check run. A check run can also display findings as line annotations. Only
/// GitHub Apps can create check runs. If a required check exists both as a check run and as a commit status, GitHub requires both to pass.
/// The operator therefore never creates both for one commit. See "Troubleshooting required status checks" on docs.github.com.
/// </summary>
internal sealed class GitHubChecks(GitHubConnection connection, string owner, string name)
{
    /// <summary>
    /// The maximum number of annotations that GitHub accepts per request. Each further request adds its annotations to the check run.
    /// </summary>
    private const int PageSize = 50;

    private readonly GitHubClient _client = new(connection.Octokit);

    /// <returns>
    /// True if the check run was created or updated. False if the commit already has a commit status with the same name, or if the App
    /// lacks the checks permission. After a false result, the caller must set a commit status instead.
    /// </returns>
    public async Task<bool> TrySetAsync(string commit, CommitStatus status, CancellationToken cancellationToken)
    {
        var lines = GitHubCheckOutput.Lines(status.Findings);
        var isThere = false;
        try
        {
            var newest = await FindAsync(commit, status.Context, cancellationToken);
            isThere = newest is not null;
            if (!isThere && await HasStatusAsync(commit, status.Context, cancellationToken))
            {
                return false;
            }

            // GitHub cannot remove annotations or restart a completed check run, so create a new check run in those cases. If several check
            // runs have the same name, GitHub uses the newest.
            var digest = DigestOf(lines);
            var begins = status.State == CommitState.Pending && newest?.Status == CheckStatus.Completed;
            var run = newest?.ExternalId == digest && !begins ? newest : null;

            // A previous request may have succeeded although its response was lost, so skip the annotations that GitHub already has.
            var sent = run?.Output?.AnnotationsCount is { } known ? (int)known : 0;
            do
            {
                var output = GitHubCheckOutput.Create(status, [.. lines.Skip(sent).Take(PageSize)]);
                run = await SetAsync(run, commit, digest, status, output, cancellationToken);
                isThere = true;
                sent += PageSize;
            } while (sent < lines.Length);

            return true;
        }
        catch (ForgeException error) when (!isThere && error.Kind == ForgeErrorKind.Forbidden)
        {
            return false;
        }
    }

    /// <summary>Returns a digest of the annotations, which is stored as the check run's external ID.</summary>
    private static string DigestOf(ImmutableArray<NewCheckRunAnnotation> lines)
    {
        var text = string.Join('\n', lines.Select(line => $"{line.Path}:{line.StartLine}:{line.AnnotationLevel}:{line.Message}"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..32];
    }

    private Task<CheckRun> SetAsync(
        CheckRun? run,
        string commit,
        string digest,
        CommitStatus status,
        NewCheckRunOutput output,
        CancellationToken cancellationToken
    )
    {
        CheckConclusion? conclusion = status.State switch
        {
            CommitState.Success => CheckConclusion.Success,
            CommitState.Notice => CheckConclusion.Neutral,
            CommitState.Failure => CheckConclusion.Failure,
            CommitState.ActionRequired => CheckConclusion.ActionRequired,
            _ => null,
        };
        var state = conclusion is null ? CheckStatus.InProgress : CheckStatus.Completed;
        return connection.CallAsync(
            () =>
                run is null
                    ? _client.Check.Run.Create(
                        owner,
                        name,
                        new(status.Context, commit)
                        {
                            ExternalId = digest,
                            DetailsUrl = status.Url,
                            Status = state,
                            Conclusion = conclusion,
                            Output = output,
                        }
                    )
                    : _client.Check.Run.Update(
                        owner,
                        name,
                        run.Id,
                        new()
                        {
                            DetailsUrl = status.Url,
                            Status = state,
                            Conclusion = conclusion,
                            Output = output,
                        }
                    ),
            answer => answer.Id > 0 ? answer : throw new FormatException("The check run has no ID"),
            cancellationToken
        );
    }

    /// <returns>The newest check run that this App created with the given name, or null if no such run exists.</returns>
    private async Task<CheckRun?> FindAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var login = await connection.LoginAsync(cancellationToken);
        return await connection.CallAsync(
            () => _client.Check.Run.GetAllForReference(owner, name, commit, new() { CheckName = context }),
            answer =>
                answer
                    .CheckRuns.Where(run => string.Equals($"{run.App?.Slug}[bot]", login, StringComparison.OrdinalIgnoreCase))
                    .MaxBy(run => run.Id),
            cancellationToken
        );
    }

    private Task<bool> HasStatusAsync(string commit, string context, CancellationToken cancellationToken)
    {
        var uri = new Uri($"repos/{Uri.EscapeDataString(owner)}/{Uri.EscapeDataString(name)}/commits/{commit}/status", UriKind.Relative);
        return connection.CallAsync(
            () => connection.Octokit.Get<CombinedCommitStatus>(uri, new Dictionary<string, string> { ["per_page"] = "100" }),
            answer => answer.Body.Statuses.Any(status => status.Context == context),
            cancellationToken
        );
    }
}
