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
/// Checks each repository by fetching it into a temporary directory with the operator's settings. Also checks access to the Git provider's
/// API.
/// </summary>
internal static class RepositoryChecks
{
    private const string CheckInPod =
        "After installation, run the check there: kubectl -n gitops-operator-system exec deployment/gitops-operator -- "
        + "/app/gitops-operator check --config /etc/gitops-operator/config.yaml";

    public static async Task RunAsync(OperatorConfiguration configuration, Action<CheckResult> report, CancellationToken cancellationToken)
    {
        using var network = new GitNetwork(TimeProvider.System);
        foreach (var repository in configuration.Repositories)
        {
            if (CredentialsOf(repository).FirstOrDefault(file => file.Length > 0 && !File.Exists(file)) is { } file)
            {
                var reason = $"cannot check {repository.Url}, because {file} exists only in the operator's pod";
                report(CheckResult.Warning($"repository {repository.Name}", reason, CheckInPod));
                continue;
            }

            (await FetchAsync(configuration, repository, network, cancellationToken)).ForEach(report);
            if (repository is { WriteBack: true, StatusAuthor.SigningKeyFile.Length: > 0 })
            {
                report(await SignAsync(repository, cancellationToken));
            }

            if (repository.PullRequests is { } pulls && PullRequestValidation.Options(repository, pulls) is { } forge)
            {
                report(await CheckForgeAsync(repository, forge, cancellationToken));
            }
        }
    }

    private static IEnumerable<string> CredentialsOf(RepositoryConfiguration repository) =>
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

    private static async Task<List<CheckResult>> FetchAsync(
        OperatorConfiguration configuration,
        RepositoryConfiguration repository,
        GitNetwork network,
        CancellationToken cancellationToken
    )
    {
        var check = $"repository {repository.Name}";
        using var scratch = new ScratchFolder();
        var time = TimeProvider.System;
        using var mirror = configuration.OpenMirror(
            repository,
            Path.Combine(scratch.Path, "mirror"),
            repository.OpenRemote(time),
            network,
            time
        );
        const string UntilThen = "Until this error is fixed, the operator cannot apply changes from this repository";
        if (await mirror.PollAsync(cancellationToken) is PollResult.Failed { Error: var error })
        {
            return [CheckResult.Error(check, error.Message, UntilThen)];
        }

        return mirror.ReadFiles(mirror.Revision!) switch
        {
            RevisionFiles.Unusable unusable => [CheckResult.Error(check, $"{repository.Url}: {unusable.Message}", UntilThen)],
            RevisionFiles.Read read =>
            [
                CheckResult.Ok(check, $"{repository.Url} {repository.Ref} is at {mirror.Revision}"),
                .. FindUnusedPatterns(configuration, repository, read)
                    .Select(finding =>
                        CheckResult.Warning(check, $"{finding.Field}: {finding.Message}", "This setting currently has no effect")
                    ),
            ],
            _ => throw new InvalidOperationException("Unknown result from reading the repository"),
        };
    }

    /// <summary>Finds rollout waves and maintenance windows that match no cluster in the repository.</summary>
    private static IEnumerable<Finding> FindUnusedPatterns(
        OperatorConfiguration configuration,
        RepositoryConfiguration repository,
        RevisionFiles.Read read
    )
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

    private static async Task<CheckResult> SignAsync(RepositoryConfiguration repository, CancellationToken cancellationToken)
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
    private static async Task<CheckResult> CheckForgeAsync(
        RepositoryConfiguration repository,
        ForgeOptions options,
        CancellationToken cancellationToken
    )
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
