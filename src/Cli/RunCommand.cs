using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Cli;

internal static class RunCommand
{
    public static Command Create(ModuleFactory modules)
    {
        var command = new OperatorCommand(
            "run",
            """
            Run the operator. It polls the configured repositories and reconciles every cluster until you stop it.

            On SIGTERM, the operator finishes the current step and exits. It is also safe to kill the process.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "the operator shut down normally")
        );
        var options = new ConfigurationOptions(command, modules);
        return command.WithAction(
            async (parsed, _, cancellationToken) =>
            {
                var configuration = options.Read(parsed);
                StringDeduplicator.Enable();
                configuration.PodNamespace = LeaderElectionConfiguration.FindPodNamespace(configuration.Kubeconfig);
                using var host = OperatorHost.Build(configuration);
                await host.RunAsync(cancellationToken);
                return Environment.ExitCode == 0 ? Verdict.Done : Verdict.Unknown;
            }
        );
    }
}
