using System.CommandLine;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.Sandbox.Storm;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>The <c>storm</c> command, which runs an etcd cluster under random faults that are derived from a seed.</summary>
internal static class StormCommand
{
    private const int Failed = 1;

    public static Command Create()
    {
        var seed = new Option<int>("--seed") { Description = "Random seed that determines the sequence of faults", Required = true };
        var minutes = new Option<double>("--minutes") { Description = "Minutes of fault injection", DefaultValueFactory = _ => 10 };
        var program = new Option<string>("--operator") { Description = "Path to the operator executable", Required = true };
        var directory = new Option<string>("--directory")
        {
            Description = "Output directory. Its existing contents are deleted",
            DefaultValueFactory = _ => Path.Combine("out", "storm"),
        };
        var binaries = new Option<string>("--binaries")
        {
            Description = "Directory that scripts/binaries.sh populates. You can also set GITOPS_SANDBOX_BINARIES",
            DefaultValueFactory = _ => SandboxBinaries.Folder(),
        };
        var tls = new Option<bool>("--tls") { Description = "Use TLS for all peer and client connections" };
        var command = new Command(
            "storm",
            """
            Run a chaos test. Starts the operator, an etcd cluster and clients in a separate sandbox, and injects random faults into
            the cluster and the operator. Commits wait for a canary cluster and for maintenance windows. Then removes the faults and
            verifies the responses that the clients received for writes, shared keys, a watch and leases.
            Exit code: 0 if no acknowledged write was lost, all responses met etcd's guarantees, the operator obeyed the windows and
            waves and deleted no volume of a member that a quorum still listed, and both clusters converged. 3 if a check failed,
            1 if the test could not run.
            """
        )
        {
            seed,
            minutes,
            program,
            directory,
            binaries,
            tls,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                try
                {
                    var options = new StormOptions
                    {
                        Seed = parsed.GetValue(seed),
                        Duration = TimeSpan.FromMinutes(parsed.GetValue(minutes)),
                        Operator = Path.GetFullPath(parsed.GetRequiredValue(program)),
                        Directory = Path.GetFullPath(parsed.GetRequiredValue(directory)),
                        Binaries = Path.GetFullPath(parsed.GetRequiredValue(binaries)),
                        Tls = parsed.GetValue(tls),
                    };
                    return await new StormRun(options, Console.Out, TimeProvider.System).RunAsync(cancellationToken);
                }
                catch (Exception e) when (e is StormFailedException or ControlException)
                {
                    await Console.Error.WriteLineAsync($"error: {e.Message}", CancellationToken.None);
                    return Failed;
                }
                catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
                {
                    await Console.Error.WriteLineAsync(
                        "error: the storm was interrupted before it produced a result",
                        CancellationToken.None
                    );
                    return Failed;
                }
            }
        );
        return command;
    }
}
