using System.CommandLine;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>reconcile</c>, which makes the running operator poll its repositories and reconcile immediately.</summary>
internal static class ReconcileCommand
{
    /// <summary>The name of the argument. Shell completion suggests repository and cluster names for any argument with this name.</summary>
    public const string Target = "target";

    /// <summary>How long to wait for the result. This timeout exceeds the operator's own 30-second limit for a reconcile request.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(45);

    /// <summary>How long to wait for the operator to observe the clusters after it has polled Git.</summary>
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromSeconds(10);

    public static Command Create()
    {
        var options = new OperatorOptions();
        var target = new Argument<string?>(Target)
        {
            Description = "Repository or cluster to reconcile, such as etcd/orders. Defaults to all repositories",
            Arity = ArgumentArity.ZeroOrOne,
        };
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
        )
        {
            target,
        };
        options.AddTo(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var running = options.FindAll(parsed);
                return await RunAsync(running, parsed.GetValue(target), cancellationToken);
            }
        );
        return command;
    }

    private static async Task<ExitCode> RunAsync(OperatorShards running, string? target, CancellationToken cancellationToken)
    {
        var operators = ClusterKey.TryParse(target, out var cluster)
            ? [await running.FindAsync(cluster, cancellationToken)]
            : await running.FindAllAsync(cancellationToken);
        var codes = new List<ExitCode>();
        foreach (var one in operators)
        {
            codes.Add(await RunAsync(one, target, cancellationToken));
        }

        return ExitRule.Worst(codes);
    }

    /// <param name="target">The name of a repository or cluster, or null for all repositories.</param>
    public static async Task<ExitCode> RunAsync(OperatorClient running, string? target, CancellationToken cancellationToken)
    {
        var status = await running.ReadAsync(cancellationToken);
        var map = running.ConfigMapOf(status);
        await ApiServerProbe.PrintApiAddressAsync(running.Client);
        var request = ReconcileRequest.At(TimeProvider.System.GetUtcNow(), target);
        await map.AnnotateAsync(ReconcileRequest.Annotation, request.Value, cancellationToken);
        if (!await running.WaitAsync(now => (status = now).Operator?.Request?.Value == request.Value, ResponseTimeout, cancellationToken))
        {
            await Console.Error.WriteLineAsync(
                $"The request was saved in ConfigMap {map}, but the operator did not complete it within "
                    + $"{ResponseTimeout.TotalSeconds:0} s. "
                    + "The operator may be busy with an earlier request, or a newer request may have replaced yours"
            );
            return ExitCode.Progressing;
        }

        var outcome = status.Operator!.Request!;
        if (outcome.Error is { } error && outcome.GoesOn != true)
        {
            throw new CommandException($"Cannot reconcile: {MarkdownText.Printable(error)}");
        }

        var names = outcome.Repositories ?? [];
        await running.WaitAsync(
            now => !ClustersOf(status = now, names).Exists(one => one.Pending == true),
            ObservationTimeout,
            cancellationToken
        );
        return await PrintAsync(status, names, target, outcome);
    }

    /// <summary>
    /// Prints the result of the request, including the revisions that were read and any errors that prevent manifests from being applied.
    /// </summary>
    private static async Task<ExitCode> PrintAsync(
        OperatorStatusDto status,
        List<string> names,
        string? target,
        ReconcileRequestDto outcome
    )
    {
        var asked = (status.Repositories ?? []).FindAll(one => names.Contains(one.Name!));
        var clusters = ClustersOf(status, names).FindAll(one => !ClusterKey.TryParse(target, out var key) || one.Cluster == $"{key}");
        var faults = new List<string>();
        foreach (var repository in asked)
        {
            var leftOut = StatusFindings.ListLeftOut(status, repository, clusters);
            Console.WriteLine(Line(repository, leftOut.Count));
            faults.AddRange(StatusFindings.ListFindings(status, repository).Where(StatusFindings.IsError));
            faults.AddRange(leftOut);
        }

        if (ClusterKey.TryParse(target, out _) && clusters is [var written] && written.Read() is { Doing: var doing } report)
        {
            Console.WriteLine(
                MarkdownText.Printable($"{report.Cluster}: {report.Phase}: {report.Summary}{(doing.Length > 0 ? $", {doing}" : "")}")
            );
        }

        var pending = clusters.FindAll(one => one.Pending == true || one.Blocked?.Rule == ReconcileBlockers.PassFailed.Id);
        string[] notes =
        [
            .. faults,
            .. pending.Select(one => $"{one.Cluster}: not reconciled yet{(one.Pending == true ? "" : $": {one.Blocked?.Reason}")}"),
            .. outcome.GoesOn == true ? [$"{outcome.Error}"] : Array.Empty<string>(),
        ];
        foreach (var note in notes)
        {
            await Console.Error.WriteLineAsync(MarkdownText.Printable(note));
        }

        return ExitRule.Worst([
            asked.Exists(repository => repository.Error is not null) ? ExitCode.Error : ExitCode.Success,
            faults.Count > 0 ? ExitCode.Blocked : ExitCode.Success,
            pending.Count > 0 || outcome.GoesOn == true ? ExitCode.Progressing : ExitCode.Success,
        ]);
    }

    private static List<ClusterReportDto> ClustersOf(OperatorStatusDto status, List<string> repositories) =>
        (status.Clusters ?? []).FindAll(cluster => cluster.Repository is not { } name || repositories.Contains(name));

    private static string Line(RepositoryStatusDto repository, int leftOut)
    {
        var findings = ReviewMessages.Count((repository.Findings ?? []).Count, "validation issue");
        var parts = leftOut == 0 ? "" : $", {ClusterReport.DescribeLeftOut(leftOut)}";
        return MarkdownText.Printable(
            $"repository {repository.Name}: {repository.Error ?? $"at {repository.Revision}, {findings}{parts}"}"
        );
    }
}
