using k8s;

namespace GitOpsOperator.Operator.Election;

/// <summary>
/// Acquires, renews and releases a Lease. Each process measures time only with its own monotonic clock, so clock skew and clock jumps
/// cannot produce two leaders. The leader election in the Kubernetes client library is not used, because that implementation relies on the
/// wall clock and can still report leadership after the Lease is lost.
/// </summary>
internal sealed partial class LeaseElection(
    IKubernetes client,
    LeaseOptions options,
    LeadershipState leadership,
    TimeProvider time,
    ILogger<LeaseElection> logger
)
{
    /// <summary>The limit is short, because the process is exiting.</summary>
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(1);

    private readonly LeaseCalls _calls = new(client, options, time) { AccessKey = leadership.AccessKey };
    private V1Lease? _heldLease;

    /// <summary>
    /// The URL at which standby replicas reach this process's web UI, or null if the web UI is not served. Set this property before
    /// acquiring the Lease.
    /// </summary>
    public Uri? PageUrl { get; set; }

    public async Task AcquireAsync(CancellationToken cancellationToken)
    {
        V1Lease? lastSeenLease = null;
        var lastChangeSeenAt = 0L;
        string? loggedHolder = null;
        while (true)
        {
            var delay = options.RetryPeriod;
            try
            {
                var lease = await _calls.ReadAsync(cancellationToken);
                if (lease is not null && lease.Metadata.ResourceVersion != lastSeenLease?.Metadata.ResourceVersion)
                {
                    // Start the expiry timer when the response arrives. The holder renewed the Lease before that moment, so the timer
                    // cannot expire too early.
                    lastSeenLease = lease;
                    lastChangeSeenAt = time.GetTimestamp();
                    leadership.HolderAccessKey = LeaseCalls.FindAccessKey(lease);
                    leadership.SetOtherHolderUrl(FindPageUrl(lease));
                }

                var timeLeft = lease is null ? TimeSpan.Zero : GetTimeUntilFree(lease, lastChangeSeenAt);
                if (timeLeft <= TimeSpan.Zero)
                {
                    if (await TryTakeLeaseAsync(lease, cancellationToken))
                    {
                        return;
                    }
                }
                else if (lease!.Spec.HolderIdentity == loggedHolder)
                {
                    // Database failovers wait for a leader, so the next attempt is not later than the expiry.
                    delay = timeLeft < delay ? timeLeft : delay;
                }
                else
                {
                    loggedHolder = lease.Spec.HolderIdentity;
                    leadership.SetOtherHolder(loggedHolder);
                    LogStandby(options.Namespace, options.Name, loggedHolder);
                }
            }
            catch (Exception error) when (LeaseCalls.IsTransient(error) && !cancellationToken.IsCancellationRequested)
            {
                LogUnreachable(options.Namespace, options.Name, error.Message);
            }

            await Task.Delay(delay, time, cancellationToken);
        }
    }

    /// <summary>
    /// Renews the Lease repeatedly and returns when this process has lost the Lease. If the API server is unresponsive, the method keeps
    /// retrying, and <see cref="LeadershipState.IsLeader"/> becomes false at the renew deadline. Leadership resumes only if a later renewal
    /// succeeds.
    /// </summary>
    public async Task RenewUntilLostAsync(CancellationToken cancellationToken)
    {
        var renewalDelay = options.RenewInterval;
        while (true)
        {
            await Task.Delay(renewalDelay, time, cancellationToken);
            try
            {
                if (!await TryRenewAsync(cancellationToken))
                {
                    leadership.EndLeadership();
                    LogLost(options.Namespace, options.Name, options.Identity);
                    return;
                }

                renewalDelay = options.RenewInterval;
            }
            catch (Exception error) when (LeaseCalls.IsTransient(error) && !cancellationToken.IsCancellationRequested)
            {
                renewalDelay = options.RenewRetryInterval;
                LogNotRenewed(options.Namespace, options.Name, leadership.IsLeader, error.Message);
            }
        }
    }

    /// <summary>
    /// Releases the Lease so that another replica can take over without waiting for the Lease to expire. Before calling this method, stop
    /// all work that depends on the Lease, including <see cref="RenewUntilLostAsync"/>.
    /// </summary>
    public async Task ReleaseAsync()
    {
        var wasLeader = leadership.EndLeadership();
        if (!wasLeader || options.IsShared)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(ReleaseTimeout, time);
        try
        {
            if (await TryWriteHeldLeaseAsync(holder: "", pageUrl: null, timeout.Token))
            {
                LogReleased(options.Namespace, options.Name, options.Identity);
            }
        }
        catch (Exception error)
            when (LeaseCalls.IsTransient(error) || (error is OperationCanceledException && timeout.IsCancellationRequested))
        {
            // The Lease expires even if it is not released, so this failure only delays the takeover by another replica.
            LogNotReleased(options.Namespace, options.Name, error.Message);
        }
    }

    /// <param name="currentLease">The version to replace, or null to create the Lease.</param>
    /// <returns>False if another client changed the Lease first.</returns>
    private async Task<bool> TryTakeLeaseAsync(V1Lease? currentLease, CancellationToken cancellationToken)
    {
        var sentAt = time.GetTimestamp();
        var savedLease = await _calls.TryWriteAsync(currentLease, options.Identity, PageUrl, cancellationToken);
        if (savedLease is null)
        {
            return false;
        }

        _heldLease = savedLease;
        leadership.RecordRenewal(sentAt);
        LogAcquired(options.Namespace, options.Name, options.Identity, currentLease?.Spec?.HolderIdentity ?? "");
        return true;
    }

    /// <returns>False if this process no longer holds the Lease.</returns>
    private async Task<bool> TryRenewAsync(CancellationToken cancellationToken)
    {
        var sentAt = time.GetTimestamp();
        if (!await TryWriteHeldLeaseAsync(options.Identity, PageUrl, cancellationToken))
        {
            return false;
        }

        leadership.RecordRenewal(sentAt);
        return true;
    }

    /// <returns>False if this process no longer holds the Lease.</returns>
    /// <exception cref="IOException">Another client is writing the Lease concurrently.</exception>
    private async Task<bool> TryWriteHeldLeaseAsync(string holder, Uri? pageUrl, CancellationToken cancellationToken)
    {
        const int MaxAttempts = 2;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await _calls.TryWriteAsync(_heldLease, holder, pageUrl, cancellationToken) is { } savedLease)
            {
                _heldLease = savedLease;
                return true;
            }

            // A conflict does not prove that the Lease is lost. An earlier renewal may have succeeded although its response was lost, or
            // another client may have annotated the Lease. Read the Lease again and check the holder identity.
            _heldLease = await _calls.ReadAsync(cancellationToken);
            if (_heldLease?.Spec?.HolderIdentity != options.Identity)
            {
                return false;
            }
        }

        throw new IOException("another client is updating the Lease at the same time");
    }

    /// <summary>
    /// Reads the URL of the holder's web UI from the Lease's annotation. The host must be an IP address, so that the annotation cannot
    /// trigger a DNS lookup. A loopback address is valid only on the holder's machine.
    /// </summary>
    private Uri? FindPageUrl(V1Lease lease)
    {
        if (!Uri.TryCreate(lease.GetAnnotation(LeaseCalls.PageAnnotation), UriKind.Absolute, out var pageUrl))
        {
            return null;
        }

        var hasIpAddress = pageUrl.HostNameType is UriHostNameType.IPv4 or UriHostNameType.IPv6;
        var isOnSameMachine = LeaseCalls.GetHostName(lease.Spec?.HolderIdentity ?? "") == LeaseCalls.GetHostName(options.Identity);
        var isReachable = hasIpAddress && (isOnSameMachine || !pageUrl.IsLoopback);
        return pageUrl.Scheme == Uri.UriSchemeHttp && isReachable ? pageUrl : null;
    }

    private TimeSpan GetTimeUntilFree(V1Lease lease, long lastChangeSeenAt)
    {
        var holder = lease.Spec?.HolderIdentity;
        var isSharedWithHolder = options.IsShared && holder == options.Identity;
        var holderDuration = TimeSpan.FromSeconds(lease.Spec?.LeaseDurationSeconds ?? 0);
        var expiresAfter = holderDuration > options.Duration ? holderDuration : options.Duration;
        return string.IsNullOrEmpty(holder) || isSharedWithHolder ? TimeSpan.Zero : expiresAfter - time.GetElapsedTime(lastChangeSeenAt);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "lease {Namespace}/{Name}: acquired by {Identity} (previous holder: '{Before}')"
    )]
    private partial void LogAcquired(string @namespace, string name, string identity, string before);

    [LoggerMessage(Level = LogLevel.Information, Message = "lease {Namespace}/{Name}: held by {Holder}. This replica is on standby")]
    private partial void LogStandby(string @namespace, string name, string holder);

    [LoggerMessage(Level = LogLevel.Warning, Message = "lease {Namespace}/{Name}: cannot read or acquire the Lease: {Reason}")]
    private partial void LogUnreachable(string @namespace, string name, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "lease {Namespace}/{Name}: renewal failed (still the leader: {Holds}): {Reason}")]
    private partial void LogNotRenewed(string @namespace, string name, bool holds, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "lease {Namespace}/{Name}: {Identity} lost leadership")]
    private partial void LogLost(string @namespace, string name, string identity);

    [LoggerMessage(Level = LogLevel.Information, Message = "lease {Namespace}/{Name}: released by {Identity}")]
    private partial void LogReleased(string @namespace, string name, string identity);

    [LoggerMessage(Level = LogLevel.Warning, Message = "lease {Namespace}/{Name}: cannot release the Lease, so it must expire: {Reason}")]
    private partial void LogNotReleased(string @namespace, string name, string reason);
}
