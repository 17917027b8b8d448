using System.CommandLine;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Etcd.Cli;

/// <summary>
/// The <c>prove-snapshot</c> command, which verifies a snapshot by querying a temporary etcd server that runs on a copy of the snapshot.
/// The command uploads the snapshot only if the query succeeds, because older snapshots are deleted after an upload.
/// </summary>
internal static class VerifySnapshotCommand
{
    /// <summary>
    /// The time limit for etcd's startup. etcd reads its whole database before it responds. This takes about a minute at the maximum
    /// supported database size of 8 GiB.
    /// </summary>
    internal static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static OperatorCommand Create()
    {
        var url = new Argument<string>("url");
        var store = new Option<string?>("--store");
        var file = new Option<string>("--file");
        var folder = new Option<string>("--folder");
        var purpose = new Option<string>("--purpose");
        var keep = new Option<int>("--keep");
        var retain = new Option<string?>("--retain");
        var command = new OperatorCommand(
            "prove-snapshot",
            "Verify a snapshot by querying a temporary etcd server restored from it, then upload the snapshot.",
            OperatorCommand.DescribeExit(ExitCode.Success, "the snapshot was verified")
        )
        {
            url,
            store,
            file,
            folder,
            purpose,
            keep,
            retain,
        };
        command.Hidden = true;
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var testRestore = await QueryRestoredServerAsync(
                    parsed.GetRequiredValue(url),
                    StartupTimeout,
                    TimeProvider.System,
                    cancellationToken
                );
                var objectStore = parsed.GetValue(store) is { } storeJson ? StoreCommands.ParseStore(storeJson) : null;
                if (objectStore is null)
                {
                    await WriteResultAsync(new SnapshotVerification(testRestore, Object: null), cancellationToken);
                    return ExitCode.Success;
                }

                var objectName = await StoreCommands.UploadAndPruneAsync(
                    objectStore,
                    parsed.GetRequiredValue(file),
                    parsed.GetRequiredValue(folder),
                    parsed.GetRequiredValue(purpose),
                    parsed.GetRequiredValue(keep),
                    ParseRetention(parsed.GetValue(retain)),
                    cancellationToken
                );

                // Omit the CA bundle, because Kubernetes limits a termination message to 4 KiB.
                var reportedStore = objectStore with
                {
                    Authorities = null,
                };
                await WriteResultAsync(new SnapshotVerification(testRestore, objectName) { Store = reportedStore }, cancellationToken);
                return ExitCode.Success;
            }
        );
        return command;
    }

    private static SnapshotRetention? ParseRetention(string? json) =>
        json is null ? null : JsonSerializer.Deserialize<SnapshotRetention>(json);

    internal static Task WriteResultAsync<T>(T result, CancellationToken cancellationToken) =>
        ToolPods.WriteResultAsync(JsonSerializer.Serialize(result, EtcdJsonOptions.Compact), cancellationToken);

    /// <summary>Waits until etcd serves linearizable reads, and then returns a summary of etcd's data.</summary>
    /// <exception cref="CommandException">etcd did not serve a read in time. The message includes the last error.</exception>
    internal static async Task<TestRestoreResult> QueryRestoredServerAsync(
        string url,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var etcd = new EtcdEndpoint(url, EtcdEndpoints.DefaultDeadline, time);
        return await PollUntilServingAsync(() => ReadContentAsync(etcd, cancellationToken), timeout, time, cancellationToken);
    }

    /// <inheritdoc cref="QueryRestoredServerAsync" path="/exception"/>
    internal static async Task<TestRestoreResult> PollUntilServingAsync(
        Func<Task<TestRestoreContent?>> query,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        while (true)
        {
            try
            {
                var content = await query();
                return new((int)time.GetElapsedTime(startedAt).TotalSeconds) { Content = content };
            }
            catch (EtcdCallException) when (time.GetElapsedTime(startedAt) < timeout)
            {
                // etcd has not started yet.
            }
            catch (EtcdCallException exception)
            {
                throw new CommandException(
                    $"The temporary etcd server did not serve the restored data within {timeout.TotalSeconds:0} s: {exception.Message}"
                );
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    internal static async Task<TestRestoreContent?> ReadContentAsync(EtcdEndpoint etcd, CancellationToken cancellationToken)
    {
        try
        {
            var keyCount = await etcd.CountKeysAsync(cancellationToken);
            var status = await etcd.GetStatusAsync(cancellationToken);
            return EtcdVersion.TryParse(status.Version, out var version)
                ? new(version, status.Revision, keyCount)
                : throw new CommandException($"The server at {etcd.Url} reported an invalid etcd version: {status.Version}");
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NeedsUser)
        {
            // etcd checks permissions after the quorum read, so an authentication error proves that etcd serves reads.
            return null;
        }
    }
}
