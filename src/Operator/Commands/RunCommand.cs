using System.CommandLine;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Implements <c>run</c>, which runs the operator until the process is stopped.</summary>
internal static class RunCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var options = new ConfigurationOptions(modules);
        var command = new OperatorCommand(
            "run",
            """
            Run the operator. It polls the configured repositories and reconciles every cluster until you stop it.

            On SIGTERM, the operator finishes the current step and exits. It is also safe to kill the process.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the operator shut down normally")
        );
        options.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(options.Read(parsed), cancellationToken));
        return command;
    }

    private static async Task<ExitCode> RunAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        StringDeduplicator.Share();
        configuration.PodNamespace = LeaderElectionConfiguration.FindPodNamespace(configuration.Kubeconfig);
        using var host = Build(configuration);
        await host.RunAsync(cancellationToken);
        return (ExitCode)Environment.ExitCode;
    }

    internal static IHost Build(OperatorConfiguration configuration) =>
        OperatorHost.Build(
            configuration,
            logging => OperatorLogging.Configure(logging, LogLevel.Information, toStandardError: false, configuration.Logging.Format)
        );
}
