using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Octokit;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Says of a commit what a status says by a check run, which also shows findings on their lines. GitHub takes them from Apps alone. Where a
/// branch asks for a name that a commit has as both, both have to pass: so a commit has one or the other.
/// (docs.github.com, "Troubleshooting required status checks")
/// </summary>
internal sealed class GitHubChecks(GitHubConnection connection, string owner, string name)
{
    /// <summary>GitHub takes no more lines by one request, and adds those of the next to them.</summary>
    private const int PageSize = 50;

    private readonly GitHubClient _client = new(connection.Octokit);

    /// <returns>False where the commit has a status of this name already, or the App was not given the right: then a status is to say
    /// it.</returns>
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

            // Lines cannot be taken back, nor can a run begin again: then another takes its place, since the newest of a name counts.
            var digest = DigestOf(lines);
            var begins = status.State == CommitState.Pending && newest?.Status == CheckStatus.Completed;
            var run = newest?.ExternalId == digest && !begins ? newest : null;

            // An answer may have been lost: the lines that GitHub has are not sent again.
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

    /// <summary>What the list of lines is known by, in the place that GitHub has for an App's own id.</summary>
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
            answer => answer.Id > 0 ? answer : throw new FormatException("A check run without its id"),
            cancellationToken
        );
    }

    /// <returns>The newest that this App has made; null where there is none.</returns>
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
