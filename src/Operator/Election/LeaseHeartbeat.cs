using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Election;

/// <summary>
/// Keeps the Lease up to date if leader election is disabled, so that <c>sync</c> and other commands can find the operator. The operator
/// neither waits for the Lease nor depends on it, and it leaves the Lease alone while another process renews it.
/// </summary>
/// <param name="page">Returns the URL of the web UI, or null if commands cannot query this process.</param>
internal sealed partial class LeaseHeartbeat(
    IKubernetes client,
    LeaseOptions terms,
    Func<Uri?> page,
    TimeProvider time,
    ILogger<LeaseHeartbeat> logger
) : BackgroundService
{
    private readonly LeaseCalls _calls = new(client, terms, time);

    /// <summary>The last version of the Lease that was read, and the time when that version was first read.</summary>
    private (string? Version, long At) _seen;

    private bool _isFailing;

    /// <summary>Writes the Lease before the operator starts, so that no cluster changes while the operator is undetectable.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await WriteAsync(terms.Identity, cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await WriteAsync(holder: "", CancellationToken.None);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(terms.RenewDeadline / 2, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await WriteAsync(terms.Identity, stoppingToken);
        }
    }

    /// <param name="holder">The identity of this process, or an empty string to release the Lease.</param>
    private async Task WriteAsync(string holder, CancellationToken cancellationToken)
    {
        try
        {
            var lease = await _calls.ReadAsync(cancellationToken);
            if (lease?.Spec?.HolderIdentity == terms.Identity || (holder.Length > 0 && IsFree(lease)))
            {
                await _calls.TryWriteAsync(lease, holder, holder.Length > 0 ? page() : null, cancellationToken);
            }

            _isFailing = false;
        }
        catch (Exception error) when (LeaseCalls.IsTransient(error))
        {
            if (!_isFailing)
            {
                LogNotWritten(terms.Namespace, terms.Name, error.Message);
            }

            _isFailing = true;
        }
    }

    private bool IsFree(V1Lease? lease)
    {
        if (lease?.Spec is not { HolderIdentity.Length: > 0 } held)
        {
            return true;
        }

        if (lease.ResourceVersion() != _seen.Version)
        {
            _seen = (lease.ResourceVersion(), time.GetTimestamp());
        }

        return time.GetElapsedTime(_seen.At).TotalSeconds >= (held.LeaseDurationSeconds ?? terms.Duration.TotalSeconds);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "lease {Namespace}/{Name}: cannot write the Lease, so the sync command cannot detect this operator: {Reason}"
    )]
    private partial void LogNotWritten(string @namespace, string name, string reason);
}
