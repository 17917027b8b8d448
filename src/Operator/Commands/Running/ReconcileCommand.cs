using System.CommandLine;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>reconcile</c>, which makes the running operator poll its repositories and reconcile immediately.</summary>
/// <param name="target">The name of a repository or cluster, or null for all repositories.</param>
/// <param name="failedPass">The verdict if the operator handles the request, but a reconcile pass fails.</param>
internal sealed class ReconcileCommand(string? target, Verdict failedPass, Terminal terminal)
{
    /// <summary>The name of the argument. Shell completion suggests repository and cluster names for any argument with this name.</summary>
    public const string Target = "target";

    /// <summary>How long to wait for the result. This timeout exceeds the operator's own 30-second limit for a reconcile request.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(45);

    /// <summary>How long to wait for the operator to observe the clusters after it has polled Git.</summary>
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromSeconds(10);

    public static Command Create()
    {
        var command = new OperatorCommand(
            "reconcile",
            """
            Poll repositories immediately and print the result.

            If you specify a cluster, the operator polls the cluster's repository and retries without waiting for the
            backoff delay. Safety rules, maintenance windows and limits still apply.
            """,
            OperatorCommand.Exit(ExitCode.Success, "no errors were found"),
            OperatorCommand.Exit(ExitCode.Progressing, "the request is still pending"),
            OperatorCommand.Exit(ExitCode.Blocked, "a manifest is invalid")
        );
        var target = command.AddArgument<string?>(
            Target,
            "Repository or cluster to reconcile, such as etcd/orders. Defaults to all repositories",
            isOptional: true
        );
        var options = new OperatorOptions(command);
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var running = options.Find(parsed);
                var named = parsed.GetValue(target);
                var shards = ClusterKey.TryParse(named, out var cluster)
                    ? [await running.FindAsync(cluster, cancellationToken)]
                    : await running.FindAllAsync(cancellationToken);
                var verdicts = new List<Verdict>();
                foreach (var shard in shards)
                {
                    verdicts.Add(
                        await new ReconcileCommand(named, failedPass: Verdict.Waiting, terminal).RunAsync(shard, cancellationToken)
                    );
                }

                return Verdicts.Combine(verdicts);
            }
        );
    }

    public async Task<Verdict> RunAsync(OperatorClient running, CancellationToken cancellationToken)
    {
        var map = running.ConfigMapOf(await running.ReadAsync(cancellationToken));
        ApiServerProbe.PrintAddress(running.Client, terminal);
        var request = ReconcileRequest.At(TimeProvider.System.GetUtcNow(), target).Value;
        await map.AnnotateAsync(ReconcileRequest.Annotation, request, cancellationToken);
        var (isHandled, status) = await running.WaitAsync(
            now => now.Operator?.Request?.Value == request,
            ResponseTimeout,
            cancellationToken
        );
        if (!isHandled)
        {
            terminal.Warn(
                $"The request was saved in ConfigMap {map}, but the operator did not complete it in {ResponseTimeout.TotalSeconds:0} s. "
                    + "The operator may be busy with an earlier request, or a newer request may have replaced yours"
            );
            return Verdict.Waiting;
        }

        var outcome = status.Operator!.Request!;
        if (outcome.Error is { } error && outcome.GoesOn != true)
        {
            throw new CommandException($"Cannot reconcile: {error}");
        }

        (_, status) = await running.WaitAsync(
            now => ClustersOf(now, outcome).TrueForAll(one => one.Pending != true),
            ObservationTimeout,
            cancellationToken
        );
        return Print(status, outcome);
    }

    /// <summary>
    /// Prints the result of the request, including the revisions that were read and any errors that prevent manifests from being applied.
    /// </summary>
    private Verdict Print(OperatorStatusDto status, ReconcileRequestDto outcome)
    {
        var cluster = ClusterKey.TryParse(target, out var key) ? $"{key}" : null;
        var asked = (status.Repositories ?? []).FindAll(one => outcome.Repositories?.Contains(one.Name!) == true);
        var clusters = ClustersOf(status, outcome).FindAll(one => cluster is null || one.Cluster == cluster);
        var problems = new List<Problem>();
        foreach (var repository in asked)
        {
            var leftOut = StatusFindings.ListLeftOut(status, repository, clusters);
            var findings = ReviewMessages.Count((repository.Findings ?? []).Count, "validation issue");
            var skipped = leftOut.Count == 0 ? "" : $", {ClusterReport.DescribeLeftOut(leftOut.Count)}";
            terminal.Print($"repository {repository.Name}: {repository.Error ?? $"at {repository.Revision}, {findings}{skipped}"}");
            var errors = StatusFindings.List(status, repository, FindingSeverity.Error).Concat(leftOut);
            problems.AddRange(errors.Select(error => new Problem(Verdict.Blocked, error)));
        }

        terminal.Print(cluster is not null && clusters is [var only] && only.Read() is { } report ? StatusText.Summarize(report) : null);
        foreach (var one in clusters.Where(one => one.Pending == true || one.Blocked?.Rule == ReconcileBlockers.PassFailed.Id))
        {
            var cause = one.Pending == true ? "" : $": {one.Blocked?.Reason}";
            problems.Add(new(one.Pending == true ? Verdict.Waiting : failedPass, $"{one.Cluster}: not reconciled yet{cause}"));
        }

        problems.AddRange(outcome.GoesOn == true ? [new(Verdict.Waiting, $"{outcome.Error}")] : []);
        var verdict = Problem.Report(terminal, problems);
        return asked.Exists(repository => repository.Error is not null) ? Verdict.Unknown : verdict;
    }

    private static List<ClusterReportDto> ClustersOf(OperatorStatusDto status, ReconcileRequestDto request) =>
        (status.Clusters ?? []).FindAll(cluster => cluster.Repository is not { } name || request.Repositories?.Contains(name) == true);
}
