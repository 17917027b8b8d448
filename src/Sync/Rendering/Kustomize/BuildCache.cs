namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <param name="Error">The error message, or null if the build succeeded. It never contains a value of a generated Secret.</param>
internal sealed record BuildResult(ImmutableArray<BuiltManifest> Manifests, string? Error)
{
    /// <summary>The time after which a failed build is retried, in case the failure was temporary. Null if the build succeeded.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>True if Kustomize did not finish. The error message then comes from the operator rather than from Kustomize.</summary>
    public bool IsAborted { get; init; }

    public long Bytes { get; } = 512 + ((Manifests.Sum(manifest => 256L + manifest.Text.Length) + (Error?.Length ?? 0)) * sizeof(char));
}

/// <summary>
/// Caches the Kustomize build results of one repository, keyed by a digest of each build's inputs. After a new commit, a build runs again
/// only if its inputs changed. Pull requests use a separate cache with a size limit, so they cannot evict the build results of the
/// configured branch.
/// </summary>
internal sealed class BuildCache(TimeProvider time)
{
    /// <summary>
    /// The number of revisions whose build results are cached. While a change is rolled out in waves, the operator renders both the newest
    /// revision and older revisions.
    /// </summary>
    private const int MaxRevisions = 4;

    private const long MaxPullRequestBytes = 8 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly List<Dictionary<string, BuildResult>> _revisions = [];
    private readonly OrderedDictionary<string, BuildResult> _pullRequestResults = [];

    public BuildResult? Find(string key, bool isPullRequest)
    {
        lock (_lock)
        {
            var branchResult = _revisions.Select(revision => revision.GetValueOrDefault(key)).LastOrDefault(IsUsable);
            if (branchResult is not null)
            {
                return branchResult;
            }

            // A pull request has a lower time limit, so a build that failed for a pull request may succeed after the merge.
            var pullRequestResult = _pullRequestResults.GetValueOrDefault(key);
            var canUsePullRequestResult = isPullRequest || pullRequestResult?.Error is null;
            return IsUsable(pullRequestResult) && canUsePullRequestResult ? pullRequestResult : null;
        }
    }

    public void Store(Dictionary<string, BuildResult> results, bool isPullRequest)
    {
        lock (_lock)
        {
            if (isPullRequest)
            {
                StoreForPullRequest(results);
                return;
            }

            _revisions.RemoveAll(revision => revision.Keys.All(results.ContainsKey));
            _revisions.Add(results);
            _revisions.RemoveRange(0, Math.Max(0, _revisions.Count - MaxRevisions));
        }
    }

    private void StoreForPullRequest(Dictionary<string, BuildResult> results)
    {
        foreach (var (key, result) in results)
        {
            var isCachedForBranch = _revisions.Exists(revision => revision.GetValueOrDefault(key) == result);
            if (!isCachedForBranch)
            {
                // Move the result to the end, so that it is evicted last.
                _pullRequestResults.Remove(key);
                _pullRequestResults.Add(key, result);
            }
        }

        var cachedBytes = _pullRequestResults.Values.Sum(result => result.Bytes);
        while (cachedBytes > MaxPullRequestBytes)
        {
            cachedBytes -= _pullRequestResults.GetAt(0).Value.Bytes;
            _pullRequestResults.RemoveAt(0);
        }
    }

    private bool IsUsable(BuildResult? result) => result is not null && !(result.RetryAt <= time.GetUtcNow());
}
