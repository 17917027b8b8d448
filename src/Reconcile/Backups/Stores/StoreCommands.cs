using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// The hidden commands with which backup and restore pods access an object store. They accept the store's settings as JSON.
/// </summary>
public static class StoreCommands
{
    public static OperatorCommand CreateFetch()
    {
        var name = new Argument<string>("name");
        var path = new Argument<string>("file");
        var store = new Option<string>("--store") { Required = true };
        var overwrite = new Option<bool>("--overwrite");
        var command = new OperatorCommand(
            "fetch-snapshot",
            "Download a snapshot from an object store.",
            OperatorCommand.DescribeExit(ExitCode.Success, "the snapshot was downloaded")
        )
        {
            name,
            path,
            store,
            overwrite,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                if (parsed.GetValue(overwrite))
                {
                    File.Delete(parsed.GetRequiredValue(path));
                }

                using var snapshots = new SnapshotStore(ParseStore(parsed.GetRequiredValue(store)), TimeProvider.System);
                await TranslateStoreErrorsAsync(() =>
                    snapshots.GetAsync(parsed.GetRequiredValue(name), parsed.GetRequiredValue(path), cancellationToken)
                );
                return ExitCode.Success;
            }
        );
        return command;
    }

    public static ObjectStore ParseStore(string store) =>
        JsonSerializer.Deserialize<ObjectStore>(store) ?? throw new CommandException("--store must not be null");

    /// <summary>Uploads a verified file, deletes the expired objects in the folder, and returns the new object's name.</summary>
    public static async Task<string> UploadAsync(
        ObjectStore store,
        string path,
        string folder,
        string purpose,
        int keep,
        SnapshotRetention? retention,
        CancellationToken cancellationToken
    )
    {
        using var snapshots = new SnapshotStore(store, TimeProvider.System);
        return await TranslateStoreErrorsAsync(() =>
            snapshots.PutAsync(path, folder, purpose, keep, retention ?? SnapshotRetention.None, Console.Error.WriteLine, cancellationToken)
        );
    }

    private static async Task<string> TranslateStoreErrorsAsync(Func<Task<string>> call)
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
