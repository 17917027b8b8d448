namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// <content>
/// Crashes the operator at every write, after the write has taken effect but before the operator receives the response. A restarted step
/// repeats its earlier writes, and these writes pass.
/// </content>
/// </summary>
internal sealed partial class SimulatedScenario
{
    /// <summary>The writes that have caused a crash. The cluster record distinguishes equal writes of different steps.</summary>
    private readonly HashSet<(string Description, string Body, string? Record)> _crashedWrites = [];

    /// <summary>The time of the crash, or null while the operator is running.</summary>
    private long? _crashedAt;

    /// <summary>The time from a crash until the restart, or null if the operator does not crash.</summary>
    public TimeSpan? CrashDowntime { get; set; }

    public int CrashCount => _crashedWrites.Count;

    public override void AfterWrite(string description, string body = "")
    {
        if (CrashDowntime is null)
        {
            return;
        }

        var record = Kubernetes.Record is { } stored ? EtcdRecordJson.Serialize(stored) : null;
        if (_crashedWrites.Add((description, body, record)))
        {
            Tell($"the operator crashes at write {CrashCount}");
            _crashedAt = Time.GetTimestamp();
            _process.Stop();
            ThrowIfCrashed();
        }
    }

    /// <summary>A stopped process would finish its step, so each of its remaining writes must fail.</summary>
    private void ThrowIfCrashed()
    {
        if (_crashedAt is not null)
        {
            throw new OperationCanceledException("the operator has crashed");
        }
    }

    private void RestartIfCrashed()
    {
        if (_crashedAt is { } crashedAt && Time.GetElapsedTime(crashedAt) >= CrashDowntime)
        {
            End();
            _crashedAt = null;
            _process = Begin();
            Follow();
        }
    }

    /// <summary>Without an external event, any drift is a step that the previous process left unfinished.</summary>
    private void CheckDriftAfterCrash()
    {
        if (CrashCount > 0 && _lastEvent is null && Report?.Drifts.FirstOrDefault(entry => entry.Fact.IsDrift) is { } drift)
        {
            Break("own-work-is-not-drift", $"{drift.Fact}");
        }
    }
}
