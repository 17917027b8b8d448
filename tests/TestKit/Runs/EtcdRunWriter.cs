using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Controls the client that writes continuously, and verifies its history.</summary>
internal static class EtcdRunWriter
{
    /// <param name="endpoint">The URL to connect to, or null for the client Service.</param>
    public static Task StartWriterAsync(this EtcdRun run, CancellationToken cancellationToken, string? endpoint = null) =>
        run.Environment.StartWriterAsync(cancellationToken, endpoint);

    /// <summary>Returns the writes so far.</summary>
    public static Task<PutHistory> HistoryAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        PutHistory.ReadAsync(run.Environment.HistoryPath, cancellationToken);

    /// <summary>Waits until etcd has acknowledged <paramref name="count"/> writes in total.</summary>
    public static Task WritesAsync(this EtcdRun run, int count, CancellationToken cancellationToken) =>
        Eventually.ReturnsAsync(
            async () => (await run.HistoryAsync(cancellationToken)).Acknowledged,
            acknowledged => acknowledged >= count,
            acknowledged => $"only {acknowledged} of {count} writes were acknowledged\n{run.Sandbox.Log.Tail}",
            cancellationToken
        );

    /// <summary>Reads the writer's keys from the cluster.</summary>
    public static Task<IReadOnlyDictionary<string, string>> StoredAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.Client.ReadWrittenKeysAsync("orders", cancellationToken);

    /// <summary>Stops the writer, verifies the clients' histories and the operator's recording, and reads the stored keys.</summary>
    public static async Task<EtcdRun.Account> AccountAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        await run.Environment.StopWriterAsync(cancellationToken);
        var histories = await ClientHistories.ReadAsync(run.Environment.HistoryPath, cancellationToken);
        var verdict = histories.Verify(run.Repository.Versions);
        await run.Audit.AssertPlansKeptAsync(cancellationToken);
        await run.Audit.AssertModelAgreesAsync(cancellationToken);
        var lines = string.Join('\n', verdict.Lines);
        Assert.True(verdict.Holds, lines);
        Assert.True(verdict.Registers.Completed > 0, "no shared key was read or written");
        TestContext.Current.TestOutputHelper?.WriteLine(lines);
        return new(histories.Puts, await run.StoredAsync(cancellationToken));
    }
}
