using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>The hidden command that uploads a verified file, gives it its final name on the volume, and deletes expired backups.</summary>
public static class StoreBackupCommand
{
    public const string Name = "store-backup";

    public static OperatorCommand Create()
    {
        var request = new Argument<string>("request");
        var store = new Option<string?>("--store");
        var command = new OperatorCommand(
            Name,
            "Store a verified backup on its volume and in an object store.",
            OperatorCommand.DescribeExit(ExitCode.Success, "the backup was stored")
        )
        {
            request,
            store,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var file =
                    JsonSerializer.Deserialize<BackupFile>(parsed.GetRequiredValue(request))
                    ?? throw new CommandException("missing request");
                var objectStore = parsed.GetValue(store) is { } json ? StoreCommands.ParseStore(json) : null;
                await ToolPods.WriteResultAsync(
                    JsonSerializer.Serialize(await file.StoreAsync(objectStore, cancellationToken)),
                    cancellationToken
                );
                return ExitCode.Success;
            }
        );
        return command;
    }
}
