using System.CommandLine;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>sync</c>, which polls the repositories once and reconciles until every cluster is idle.</summary>
internal static class SyncCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new ConfigurationOptions(modules);
        var timeout = new Option<int>("--timeout")
        {
            Description = "Seconds to wait for the clusters to converge",
            DefaultValueFactory = _ => 600,
        };
        var command = new OperatorCommand(
            "sync",
            """
            Read the configured repositories once, reconcile every cluster, write the status to Git, and exit.
            """,
            OperatorCommand.Exit(ExitCode.Success, "all clusters have converged"),
            OperatorCommand.Exit(ExitCode.Progressing, "a cluster is still progressing"),
            OperatorCommand.Exit(ExitCode.Blocked, "a cluster is blocked or a manifest is invalid")
        )
        {
            timeout,
        };
        options.AddTo(command);
        command.SetAction(
            (parsed, cancellationToken) => RunAsync(options.Read(parsed), TimeSpan.FromSeconds(parsed.GetValue(timeout)), cancellationToken)
        );
        return command;
    }

    private static async Task<ExitCode> RunAsync(OperatorConfiguration configuration, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var loggers = LoggerFactory.Create(logging =>
            OperatorLogging.Configure(logging, LogLevel.Information, toStandardError: true)
        );
        await using var services = OperatorServices.Build(configuration, loggers, TimeProvider.System);
        await ApiServerProbe.PrintApiAddressAsync(services.GetRequiredService<ApiConnection>().Client);
        await services.GetRequiredService<BackgroundWork>().StartWithinAsync(KubernetesAccess.Timeout, cancellationToken);
        await using var leadership = await AcquireAsync(services.GetRequiredService<LeaseElections>(), cancellationToken);
        try
        {
            return await PassAsync(services, timeout, cancellationToken);
        }
        finally
        {
            // Stop the reconcile loops before the Lease is released.
            await services.GetRequiredService<ClusterSupervisor>().DisposeAsync();
        }
    }

    /// <exception cref="IOException">Another operator is active.</exception>
    private static async Task<LeadershipSession> AcquireAsync(LeaseElections elections, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(KubernetesAccess.Timeout);
        try
        {
            return await LeadershipSession.AcquireAsync(elections.All, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                "Cannot acquire the Lease, because another operator with the same ID is active in this Kubernetes cluster. "
                    + "Let that operator reconcile the clusters, or stop it and try again. The log above names the Lease holder"
            );
        }
    }

    private static async Task<ExitCode> PassAsync(IServiceProvider services, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var state = services.GetRequiredService<OperatorState>();
        foreach (var repository in services.GetRequiredService<RepositoryRegistry>().All)
        {
            await repository.PassAsync(cancellationToken);
        }

        await UntilIdleAsync(services.GetRequiredService<ClusterSupervisor>(), state.Clusters, timeout, cancellationToken);
        foreach (var writer in services.GetServices<StatusBranchWriter>())
        {
            await writer.WriteAsync(cancellationToken);
        }

        foreach (var finding in state.Repositories.All.SelectMany(repository => repository.Report.Findings))
        {
            await Console.Error.WriteLineAsync(finding.ToString());
        }

        foreach (var repository in state.Repositories.All.Where(repository => repository.Report.Error is not null))
        {
            await Console.Error.WriteLineAsync($"{repository.Name}: {repository.Report.Error}");
        }

        var reports = state.Repositories.All.SelectMany(repository => state.Clusters.ListByRepository(repository.Name)).ToList();
        foreach (var report in reports)
        {
            Console.WriteLine(
                MarkdownText.Printable(
                    $"{report.Cluster}: {report.Phase}: {report.Summary}{(report.Doing.Length > 0 ? $", {report.Doing}" : "")}"
                )
            );
            if (report.Blocker is { } blocker)
            {
                Console.WriteLine($"  {MarkdownText.Printable(blocker.Remediation)}");
            }
        }

        var clusters = services.GetRequiredService<ClusterSupervisor>();
        var unseen = state
            .Repositories.All.SelectMany(repository => clusters.ListByRepository(repository.Name).Keys)
            .Except(reports.Select(report => report.Cluster))
            .Order()
            .ToList();
        foreach (var cluster in unseen)
        {
            Console.WriteLine($"{cluster}: not reconciled yet");
        }

        foreach (var fault in reports.SelectMany(report => report.LeftOut))
        {
            await Console.Error.WriteLineAsync(MarkdownText.Printable(fault.Message));
        }

        if (reports.Count + unseen.Count == 0 && state.Repositories.All.All(repository => repository.Report.Findings.IsEmpty))
        {
            await Console.Error.WriteLineAsync(LiveClusterSession.NothingDefined);
            return ExitCode.Error;
        }

        // Suspended and orphaned clusters do not affect the exit code, because the user excluded them from reconciliation in Git.
        return ExitRule.Worst([
            .. state.Repositories.All.Select(repository =>
                repository.Report.Error is null ? ExitRule.CodeFor(repository.Report.Findings) : ExitCode.Error
            ),
            .. reports.Where(report => report.Phase is not (ClusterPhase.Suspended or ClusterPhase.Orphaned)).Select(ExitRule.CodeFor),
            .. unseen.Select(_ => ExitCode.Progressing),
        ]);
    }

    private static async Task UntilIdleAsync(
        ClusterSupervisor clusters,
        ClusterReportStore known,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        var changed = new SemaphoreSlim(0);
        known.Changed += _ => changed.Release();
        try
        {
            while (!clusters.IsIdle)
            {
                await changed.WaitAsync(deadline.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Ignore the timeout. The cluster reports and the exit code show which clusters are still busy.
        }
    }
}
