using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Stores;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Etcd.Cli;

/// <summary>
/// The hidden commands that the snapshot and restore pods run to verify, upload and download snapshots. The commands are not intended for
/// users. They accept the object store settings as JSON.
/// </summary>
internal static class SnapshotStoreCommands
{
    public static IEnumerable<Command> Create() =>
        [VerifySnapshotCommand.Create(), CheckSnapshotCommand.Create(), CreateFetchCommand(), .. DisableRestoredAuthCommands.Create()];

    private static OperatorCommand CreateFetchCommand()
    {
        var name = new Argument<string>("name");
        var path = new Argument<string>("file");
        var store = new Option<string>("--store") { Required = true };
        var command = new OperatorCommand(
            "fetch-snapshot",
            "Download a snapshot from an object store.",
            OperatorCommand.DescribeExit(ExitCode.Success, "the snapshot was downloaded")
        )
        {
            name,
            path,
            store,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var snapshots = new SnapshotStore(ParseStore(parsed.GetRequiredValue(store)), TimeProvider.System);
                await TranslateStoreErrorsAsync(() =>
                    snapshots.GetAsync(parsed.GetRequiredValue(name), parsed.GetRequiredValue(path), cancellationToken)
                );
                return ExitCode.Success;
            }
        );
        return command;
    }

    internal static EtcdObjectStore ParseStore(string store) =>
        JsonSerializer.Deserialize<EtcdObjectStore>(store) ?? throw new CommandException("--store must not be null");

    internal static async Task<string> TranslateStoreErrorsAsync(Func<Task<string>> call)
    {
        try
        {
            return await call();
        }
        catch (SnapshotStoreException exception)
        {
            throw new CommandException(exception.Message);
        }
    }
}
