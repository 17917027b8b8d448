namespace GitOpsOperator.Reconcile.Backups.Stores;

/// <summary>Closes a connection that makes no progress in either direction. Its pending calls then fail, and are retried.</summary>
public sealed class StallLimitedStream(Stream connection, TimeSpan limit, Action onStall) : Stream
{
    private readonly ITimer _timer = TimeProvider.System.CreateTimer(
        _ =>
        {
            onStall();
            connection.Dispose();
        },
        state: null,
        limit,
        Timeout.InfiniteTimeSpan
    );

    public override bool CanRead => true;
    public override bool CanWrite => true;
    public override bool CanSeek => false;
    public override long Length => throw new NotSupportedException();
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var bytesRead = await connection.ReadAsync(buffer, cancellationToken);
        RestartStallTimer();
        return bytesRead;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await connection.WriteAsync(buffer, cancellationToken);
        RestartStallTimer();
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        var bytesRead = connection.Read(buffer, offset, count);
        RestartStallTimer();
        return bytesRead;
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        connection.Write(buffer, offset, count);
        RestartStallTimer();
    }

    public override void Flush() => connection.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _timer.Dispose();
        connection.Dispose();
        base.Dispose(disposing);
    }

    private void RestartStallTimer() => _timer.Change(limit, Timeout.InfiniteTimeSpan);
}
