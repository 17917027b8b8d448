using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>A real Gitea server with one repository. Tests must open pull requests in numerical order.</summary>
public sealed class GiteaServer(LocalGitea gitea) : IForgeTestServer
{
    public const string Skipped = "Gitea is missing. To download it, run scripts/binaries.sh gitea";

    /// <summary>The maximum number of rows on a page.</summary>
    public const int MaxRows = 3;

    private readonly List<string> _heads = [];

    public static bool IsInstalled => File.Exists(LocalGitea.Program);

    public string Kind => "gitea";

    public Uri Api => gitea.Api;

    public string Repository => LocalGitea.Repository;

    public string AcceptedToken { get; } = File.ReadAllText(gitea.TokenFile);

    /// <summary>This queue is always empty, because a real server's responses are not validated.</summary>
    public ConcurrentQueue<string> Faults { get; } = [];

    public (string Read, string Write)? Remote => ($"{gitea.WebUrl}.git", gitea.GetRemote(LocalGitea.Owner));

    /// <summary>The repository URL with the credentials of a user who has read-only access.</summary>
    public string RemoteOfMallory => gitea.GetRemote("mallory");

    public IReadOnlyList<(string Commit, string State)> CreatedStatuses =>
        [.. _heads.SelectMany(head => gitea.ListStatuses(head).Select(status => (head, status.State)))];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<GiteaServer> StartAsync(CancellationToken cancellationToken)
    {
        var gitea = await LocalGitea.StartAsync(MaxRows, cancellationToken);
        gitea.AddUser("alice", canWrite: true);
        gitea.AddUser("mallory", canWrite: false);
        return new(gitea);
    }

    /// <summary>Returns the source branch. Gitea creates the pull request's own ref, so tests push to the branch.</summary>
    public string HeadRef(int number) => $"refs/heads/proposal-{number}";

    public void Open(int number, string head, string author = "alice", bool fork = false, string target = "main")
    {
        _heads.Add(head);
        var branch = $"proposal-{number}";
        if (gitea.TrySend(HttpMethod.Get, $"repos/{Repository}/pulls/{number}").Status == HttpStatusCode.NotFound)
        {
            if (fork)
            {
                Until("the push", () => !(bool)gitea.Send(HttpMethod.Get, $"repos/{Repository}")!["empty"]!);
                gitea.Send(HttpMethod.Post, $"repos/{Repository}/forks", new { }, author);
                branch = $"{author}:{branch}";
            }

            Assert.Equal(number, gitea.OpenPullAsync(branch, $"Proposal {number}", author, Token, target).GetAwaiter().GetResult());
        }

        // Gitea updates pull requests asynchronously after a push.
        Until("the new head", () => $"{gitea.Send(HttpMethod.Get, $"repos/{Repository}/pulls/{number}")!["head"]!["sha"]}" == head);
    }

    public void Merge(int number, string commit) =>
        gitea.Send(HttpMethod.Post, $"repos/{Repository}/pulls/{number}/merge", new { Do = "manually-merged", MergeCommitID = commit });

    /// <summary>Lets Gitea merge the pull request with a method such as <c>rebase</c>.</summary>
    public void MergeBy(int number, string method) => gitea.MergeAsync(number, method, Token).GetAwaiter().GetResult();

    public IReadOnlyList<string> OwnComments(int number) => [.. gitea.ListOperatorComments(number).Select(comment => $"{comment["body"]}")];

    /// <summary>Returns the time at which the operator's comment was last updated, as reported by Gitea.</summary>
    public string CommentWritten(int number) => $"{Assert.Single(gitea.ListOperatorComments(number))["updated_at"]}";

    public void Comment(int number, string author, string body) =>
        gitea.Send(HttpMethod.Post, $"repos/{Repository}/issues/{number}/comments", new { body }, author);

    public void SetClosed(int number, bool closed) =>
        gitea.Send(HttpMethod.Patch, $"repos/{Repository}/pulls/{number}", new { state = closed ? "closed" : "open" });

    public void SetLocked(int number, bool locked) =>
        gitea.Send(locked ? HttpMethod.Put : HttpMethod.Delete, $"repos/{Repository}/issues/{number}/lock", locked ? new { } : null);

    public ValueTask DisposeAsync() => gitea.DisposeAsync();

    private void Until(string expected, Func<bool> condition) => gitea.UntilAsync(expected, condition, Token).GetAwaiter().GetResult();
}
