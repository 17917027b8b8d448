using System.CommandLine;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>sync</c>, which applies the newest commit of each repository and exits.</summary>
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
            Apply the newest commit of each configured repository, write the status to Git, and exit. The command runs
            all rollout waves, and waits for each soak time that ends before the timeout.

            The command obeys the emergency stop of an installed operator with the same ID. It refuses to run while
            that operator is running and manages one of the same repositories or clusters. The command finds the
            operator through its Lease, so it cannot detect an operator that runs without leader election.
            """,
            OperatorCommand.Exit(ExitCode.Success, "all clusters have converged"),
            OperatorCommand.Exit(ExitCode.Progressing, "a cluster is still progressing or waiting for its wave"),
            OperatorCommand.Exit(ExitCode.Blocked, "a cluster is blocked, a manifest is invalid or an emergency stop is active")
        )
        {
            timeout,
        };
        options.AddTo(command);
        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
                ExitCodes.From(await RunAsync(options.Read(parsed), parsed.GetValue(timeout), terminal, cancellationToken))
        );
        return command;
    }

    private static async Task<Verdict> RunAsync(
        OperatorConfiguration configuration,
        int seconds,
        Terminal terminal,
        CancellationToken cancellationToken
    )
    {
        using var client = await ApiServerProbe.ConnectAsync(configuration, terminal, cancellationToken);
        var installed = new InstalledOperator(client, configuration);
        if (await installed.FindStopAsync(cancellationToken) is { } stop)
        {
            return Problem.Report(terminal, stop);
        }

        await installed.QueryAsync(cancellationToken);
        using var loggers = OperatorLogging.Create(LogLevel.Information);
        await using var services = OperatorServices.Build(configuration, loggers, TimeProvider.System);
        await services.GetRequiredService<BackgroundWork>().StartWithinAsync(KubernetesAccess.Timeout, cancellationToken);
        await installed.EnsureUnrelatedAsync(services.GetRequiredService<RepositoryRegistry>().All, cancellationToken);
        await using var leadership = await AcquireAsync(services.GetRequiredService<LeaseElections>(), configuration, cancellationToken);

        // The supervisor is disposed first, so the reconcile loops stop before the Lease is released.
        await using var clusters = services.GetRequiredService<ClusterSupervisor>();
        var run = new SyncRun(services, clusters);
        await run.ReconcileAsync(TimeSpan.FromSeconds(seconds), leadership.Lost, cancellationToken);
        return run.Print(terminal);
    }

    /// <exception cref="CommandException">Another operator is active.</exception>
    private static async Task<LeadershipSession> AcquireAsync(
        LeaseElections elections,
        OperatorConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        // If the last holder was killed, the Lease must expire first.
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(
            TimeSpan.FromTicks(Math.Max(KubernetesAccess.Timeout.Ticks, 2 * configuration.LeaderElection.LeaseDuration.Ticks))
        );
        try
        {
            return await LeadershipSession.AcquireAsync(elections.All, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException(
                "Cannot acquire the Lease, because an operator with the same ID is active or this account cannot update the Lease. The "
                    + "log above shows the cause. Let that operator reconcile the clusters, or shut it down. "
                    + InstalledOperator.SeparateHint
            );
        }
    }
}
