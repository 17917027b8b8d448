using System.CommandLine;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Etcd.Cli;

/// <summary>
/// What the pod of a restore runs for a cluster that serves whoever connects. The snapshot may be of a time when etcd asked for users: only
/// one of them could switch that off, and in plain text nobody is one. So an etcd is started on the restored data that is heard by its own
/// pod alone, and knows users by certificates that are made for it.
/// </summary>
internal static class OpenRestoredCommands
{
    public static IEnumerable<Command> Create() => [MakeKeys(), Open()];

    private static OperatorCommand MakeKeys()
    {
        var folder = new Argument<string>("folder");
        var command = new OperatorCommand(
            "make-loopback-keys",
            "Write a certificate for an etcd that only its own pod reaches, and for its user root.",
            OperatorCommand.Exit(ExitCode.Success, "written")
        )
        {
            folder,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                await LoopbackKeys.WriteAsync(parsed.GetRequiredValue(folder), TimeProvider.System, cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static OperatorCommand Open()
    {
        var url = new Argument<string>("url");
        var folder = new Argument<string>("folder");
        var command = new OperatorCommand(
            "open-restored",
            "Have the etcd on restored data serve whoever connects.",
            OperatorCommand.Exit(ExitCode.Success, "its authentication is off")
        )
        {
            url,
            folder,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var served = await OpenAsync(
                    parsed.GetRequiredValue(url),
                    parsed.GetRequiredValue(folder),
                    ProveSnapshotCommand.LongestStart,
                    TimeProvider.System,
                    cancellationToken
                );
                await ProveSnapshotCommand.WriteProofAsync(new(served, Object: null), cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    /// <summary>Waits until an etcd answers, and switches its authentication off; where it is off already, it stays so.</summary>
    /// <exception cref="CommandException">It does not within that time; the message has its last answer.</exception>
    internal static async Task<ServedSnapshot> OpenAsync(
        string url,
        string folder,
        TimeSpan within,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var (pair, trust) = await LoopbackKeys.ReadAsync(folder, cancellationToken);
        using var etcd = new EtcdEndpoint(url, EtcdEndpoints.DefaultDeadline, time, identity: new(pair, trust));
        return await ProveSnapshotCommand.WhenServedAsync(
            async () =>
            {
                await etcd.Users.DisableAsync(cancellationToken);
                return await ProveSnapshotCommand.ReadAsync(etcd, cancellationToken);
            },
            within,
            time,
            cancellationToken
        );
    }
}
