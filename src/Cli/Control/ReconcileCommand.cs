using GitOpsOperator.Cli.Status;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Cli.Control;

/// <param name="target">The name of a repository or cluster, or null for all repositories.</param>
internal sealed class ReconcileCommand(string? target, Terminal terminal)
{
    /// <summary>The name of the argument. Shell completion suggests repository and cluster names for any argument with this name.</summary>
    public const string Target = "target";

    /// <summary>How long to wait for the result. This timeout exceeds the operator's own 30-second limit for a reconcile request.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(45);

    /// <summary>How long to wait for the operator to observe the clusters after it has polled Git.</summary>
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromSeconds(10);

    private ClusterKey? TargetCluster => ClusterKey.TryParse(target, out var key) ? key : null;

    public static Command Create()
    {
        var command = new OperatorCommand(
            "reconcile",
            """
            Poll repositories and evaluate applied objects immediately, and print the result.

            If you specify a cluster, the operator polls the cluster's repository and retries without waiting for the
            backoff delay. Safety rules, maintenance windows and limits still apply.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "no errors were found"),
            OperatorCommand.DescribeExit(ExitCode.Progressing, "the request is still pending"),
            OperatorCommand.DescribeExit(ExitCode.Blocked, "a manifest is invalid")
        );
        var target = command.AddArgument<string?>(
            Target,
            "Repository or cluster to reconcile, such as etcd/orders. Defaults to all repositories",
            isOptional: true
        );
        var @namespace = command.AddNamespaceOption();
        var options = new OperatorConnectionOptions(command);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var name = parsed.GetValue(target);
                var targetName = name is null
                    ? null
                    : ClusterSelection.Qualify(name, ClusterArgument.FindNamespace(parsed, name, @namespace));
                if (targetName is null && parsed.GetValue(@namespace) is not null)
                {
                    throw new CommandException("Missing cluster name. --namespace needs a cluster, such as etcd/orders");
                }

                using var allShards = options.CreateOperatorShards(parsed);
                var targetShards = ClusterKey.TryParse(targetName, out var cluster)
                    ? [await allShards.FindShardAsync(cluster, cancellationToken)]
                    : await allShards.ListShardsAsync(cancellationToken);
                var verdicts = new List<Verdict>();
                foreach (var shard in targetShards)
                {
                    verdicts.Add(await new ReconcileCommand(targetName, terminal).RunAsync(shard, cancellationToken));
                }

                return Verdicts.Combine(verdicts);
            }
        );
    }

    /// <summary>Returns null, after a warning, if the operator does not handle the request in time.</summary>
    public async Task<ReconcileRequestDto?> RequestAndWaitAsync(OperatorClient client, CancellationToken cancellationToken)
    {
        var configMap = client.GetConfigMap(await client.ReadStatusAsync(cancellationToken));
        ApiServerProbe.PrintAddress(client.KubernetesClient, terminal);
        var annotationValue = ReconcileRequest.Create(TimeProvider.System.GetUtcNow(), target).Value;
        await configMap.AnnotateAsync(ReconcileRequest.Annotation, annotationValue, cancellationToken);
        var (isHandled, statusAfterPoll) = await client.WaitForStatusAsync(
            status => status.Operator?.Request?.Value == annotationValue,
            ResponseTimeout,
            cancellationToken
        );
        if (!isHandled || statusAfterPoll.Operator?.Request is not { } outcome)
        {
            terminal.Warn(
                $"The request was saved in ConfigMap {configMap}, "
                    + $"but the operator did not complete it in {ResponseTimeout.TotalSeconds:0} s. "
                    + "The operator may be busy with an earlier request, or a newer request may have replaced yours"
            );
            return null;
        }

        return outcome;
    }

    private async Task<Verdict> RunAsync(OperatorClient client, CancellationToken cancellationToken)
    {
        if (await RequestAndWaitAsync(client, cancellationToken) is not { } outcome)
        {
            return Verdict.Waiting;
        }

        var isStillRunning = outcome.GoesOn is true;
        if (outcome.Error is { } error && !isStillRunning)
        {
            throw new CommandException($"Cannot reconcile: {error}");
        }

        var (_, finalStatus) = await client.WaitForStatusAsync(
            status => !HasPendingClusters(status, outcome),
            ObservationTimeout,
            cancellationToken
        );
        return PrintOutcomeAndGetVerdict(finalStatus, outcome);
    }

    private Verdict PrintOutcomeAndGetVerdict(OperatorStatusDto status, ReconcileRequestDto outcome)
    {
        var repositories = (status.Repositories ?? []).FindAll(repository => IsRepositoryRequested(repository.Name!, outcome));
        var clusters = ListRequestedClusters(status, outcome);
        var problems = new List<Problem>();
        foreach (var repository in repositories)
        {
            var skippedErrors = StatusFindings.ListSkippedResourceErrors(status, repository, clusters);
            terminal.Print($"{SourceText.Describe(repository.Name)}: {DescribePollResult(repository, skippedErrors.Count)}");
            var errors = StatusFindings
                .FormatRepositoryFindings(status, repository, FindingSeverity.Error, TargetCluster)
                .Concat(skippedErrors);
            problems.AddRange(errors.Select(error => new Problem(Verdict.Blocked, error)));
        }

        if (TargetCluster is not null && clusters.Count == 1 && clusters[0].ToReport() is { } report)
        {
            terminal.Print(StatusText.Summarize(report));
        }

        problems.AddRange(clusters.Select(FindReconcileProblem).OfType<Problem>());
        var isStillRunning = outcome.GoesOn is true;
        if (isStillRunning)
        {
            problems.Add(new(Verdict.Waiting, $"{outcome.Error}"));
        }

        var verdict = Problem.PrintAndCombineVerdicts(terminal, problems);
        return repositories.Exists(repository => repository.Error is not null) ? Verdict.Unknown : verdict;
    }

    private static string DescribePollResult(RepositoryStatusDto repository, int skippedCount)
    {
        if (repository.Error is { } error)
        {
            return error;
        }

        var issues = Plural.Format((repository.Findings ?? []).Count, "validation issue");
        var skippedSuffix = skippedCount == 0 ? "" : $", {ClusterReport.DescribeSkippedResources(skippedCount)}";
        var revision = repository.Name == AppliedSource.Name ? "evaluated" : $"at {repository.Revision}";
        return $"{revision}, {issues}{skippedSuffix}";
    }

    private static Problem? FindReconcileProblem(ClusterReportDto cluster)
    {
        var message = $"{cluster.Cluster}: not reconciled yet";
        if (cluster.Pending == true)
        {
            return new(Verdict.Waiting, message);
        }

        return cluster.Blocked?.Rule == ReconcileBlockers.PassFailed.Id
            ? new(Verdict.Waiting, $"{message}: {cluster.Blocked?.Reason}")
            : null;
    }

    private List<ClusterReportDto> ListRequestedClusters(OperatorStatusDto status, ReconcileRequestDto request) =>
        (status.Clusters ?? [])
            .FindAll(cluster => cluster.Repository is null || IsRepositoryRequested(cluster.Repository, request))
            .FindAll(cluster => TargetCluster is null || cluster.Cluster == $"{TargetCluster}");

    private bool HasPendingClusters(OperatorStatusDto status, ReconcileRequestDto request) =>
        ListRequestedClusters(status, request).Exists(cluster => cluster.Pending is true);

    private static bool IsRepositoryRequested(string repositoryName, ReconcileRequestDto request) =>
        request.Repositories?.Contains(repositoryName) ?? false;
}
