using System.CommandLine;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Commands.Checking;
using GitOpsOperator.Operator.Commands.Completing;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands;

internal static class RootCommandFactory
{
    /// <summary>Creates the root command with the built-in commands and the commands that are specific to each workload type.</summary>
    public static RootCommand Create(ModuleFactory modules)
    {
        var root = Own(modules);
        var program = new ProgramAccess(
            (kubeconfig, context) =>
                ApiConnection.Open(
                    KubernetesAccess.Configuration(kubeconfig ?? EnvironmentSetting.Read("GITOPS_OPERATOR_KUBECONFIG") ?? "", context),
                    new CacheOptions().MaxAge,
                    TimeProvider.System
                ),
            () => LoggerFactory.Create(logging => OperatorLogging.Configure(logging, LogLevel.Warning, toStandardError: true))
        );
        foreach (var command in modules().SelectMany(module => module.Commands(program)))
        {
            root.Subcommands.Add(command);
        }

        return root;
    }

    private static RootCommand Own(ModuleFactory modules) =>
        new(
            """
            Keeps stateful clusters on Kubernetes as a git repository says, one safe step at a time.

            A first look, without a cluster:
              gitops-operator validate examples/repo
              make demo, in a checkout of the project

            All commands share one scheme of exit codes, docs/cli.md: 0 nothing to do, 1 changes, 2 error, 3 progressing, 4 blocked.
            """
        )
        {
            RunCommand.Create(modules),
            SyncCommand.Create(modules),
            PlanCommand.Create(modules),
            DiffCommand.Create(modules),
            ExplainCommand.Create(modules),
            InitCommand.Create(modules),
            InitCommand.CreateSchema(modules),
            ValidateCommand.Create(modules),
            StatusCommand.Create(),
            WaitCommand.Create(),
            ReconcileCommand.Create(),
            RestartCommand.Create(),
            SuspendCommands.Suspend(),
            SuspendCommands.Resume(),
            EventsCommand.Create(),
            LogsCommand.Create(),
            CheckCommand.Create(modules),
            CompletionCommand.Create(),
        };
}
