using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Signatures;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>
/// Checks a repository by fetching it into a temporary directory with the operator's settings. Also checks access to the Git provider's
/// API.
/// </summary>
internal sealed class RepositoryChecks(OperatorConfiguration configuration, RepositoryConfiguration repository)
{
    private const string CheckInPod =
        "After installation, run the check there: kubectl -n gitops-operator-system exec deployment/gitops-operator -- "
        + "/app/gitops-operator check --config /etc/gitops-operator/config.yaml";

    private readonly string _check = $"repository {repository.Name}";

    public async Task RunAsync(Action<CheckResult> report, CancellationToken cancellationToken)
    {
        if (Credentials.FirstOrDefault(file => file.Length > 0 && !File.Exists(file)) is { } file)
        {
            report(
                CheckResult.Warning(_check, $"cannot check {repository.Url}, because {file} exists only in the operator's pod", CheckInPod)
            );
            return;
        }

        (await FetchAsync(cancellationToken)).ForEach(report);
        if (repository is { WriteBack: true, StatusAuthor.SigningKeyFile.Length: > 0 })
        {
            report(await SignAsync(cancellationToken));
        }

        if (repository.PullRequests is { } pulls && PullRequestValidation.Options(repository, pulls) is { } forge)
        {
            report(await CheckForgeAsync(forge, cancellationToken));
        }
    }

    private IEnumerable<string> Credentials =>
        [
            repository.TokenFile,
            repository.SshKeyFile,
            repository.KnownHostsFile,
            repository.CaFile,
            repository.StatusAuthor.SigningKeyFile,
            repository.Verify?.Keys ?? "",
            repository.Verify?.OpenPgpKeys ?? "",
            repository.PullRequests?.TokenFile ?? "",
            repository.PullRequests?.App?.PrivateKeyFile ?? "",
        ];

    private async Task<List<CheckResult>> FetchAsync(CancellationToken cancellationToken)
    {
        using var scratch = new ScratchFolder();
        var time = TimeProvider.System;
        using var network = new GitNetwork(time);
        using var mirror = configuration.OpenMirror(repository, scratch.Mirror, repository.OpenRemote(time), network, time);
        const string UntilThen = "Until this error is fixed, the operator cannot apply changes from this repository";
        if (await mirror.PollAsync(cancellationToken) is PollResult.Failed { Error: var error })
        {
            return [CheckResult.Error(_check, error.Message, UntilThen)];
        }

        var files = mirror.ReadFiles(mirror.Revision!);
        if (files is not RevisionFiles.Read read)
        {
            return [CheckResult.Error(_check, $"{repository.Url}: {((RevisionFiles.Unusable)files).Message}", UntilThen)];
        }

        const string NoEffect = "This setting currently has no effect";
        var unused = FindUnusedPatterns(read).Select(found => CheckResult.Warning(_check, $"{found.Field}: {found.Message}", NoEffect));
        return [CheckResult.Ok(_check, $"{repository.Url} {repository.Ref} is at {mirror.Revision}"), .. unused];
    }

    /// <summary>Finds rollout waves and maintenance windows that match no cluster in the repository.</summary>
    private IEnumerable<Finding> FindUnusedPatterns(RevisionFiles.Read read)
    {
        var reader = new DocumentReader(configuration.KindsOf(repository), policy: configuration.PolicyOf(repository));
        var state = reader.Read(read.Files, read.Refused, read.Skipped);
        var errors = state.Findings.Where(finding => finding.Severity == FindingSeverity.Error).ToList();
        if (errors.Exists(finding => finding.Subject is null))
        {
            return [];
        }

        return UnusedPatterns.Find(
            repository.InWaves,
            new(repository.Windows, TimeProvider.System),
            state.Documents,
            [.. errors.Select(finding => finding.Subject!.Value).Distinct()]
        );
    }

    private async Task<CheckResult> SignAsync(CancellationToken cancellationToken)
    {
        var check = $"status of {repository.Name}";
        var author = repository.StatusAuthor;
        try
        {
            await SigningKey.SignAsync(author.SigningKeyFile, "a trial", cancellationToken);
            return CheckResult.Ok(check, $"commits by {author.Email} are signed with the key in {author.SigningKeyFile}");
        }
        catch (IOException e)
        {
            return CheckResult.Error(check, e.Message, "Until this error is fixed, the operator cannot write the status to Git");
        }
    }

    /// <summary>
    /// Checks that the API token can list pull requests. Permission to comment is not checked, because the only way to test that permission
    /// is to post a comment.
    /// </summary>
    private async Task<CheckResult> CheckForgeAsync(ForgeOptions options, CancellationToken cancellationToken)
    {
        var check = $"forge of {repository.Name}";
        var branch = PullRequestValidation.BranchOf(repository)!;
        try
        {
            var open = (await ForgeFactory.Open(options, TimeProvider.System).ListOpenAsync(branch, cancellationToken)).Into(branch);
            return CheckResult.Ok(check, $"the token can list pull requests for {options.Repository} at {options.Api} ({open.Count} open)");
        }
        catch (ForgeException e)
        {
            return CheckResult.Error(check, e.Message, "Until this error is fixed, the operator cannot post plans on pull requests");
        }
    }
}
