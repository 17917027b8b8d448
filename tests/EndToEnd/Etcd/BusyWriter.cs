namespace GitOpsOperator.EndToEnd.Tests.Etcd;

internal static class BusyWriter
{
    /// <summary>Writes about every 100 ms, for tests that count writes, measure pauses or need a write during a short fault.</summary>
    public static Task StartBusyWriterAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.Environment.StartWriterAsync(cancellationToken, pause: TimeSpan.FromMilliseconds(400));
}
