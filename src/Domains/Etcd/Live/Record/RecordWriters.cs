using System.Security.Cryptography;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>
/// Detects a second operator that writes a cluster's record ConfigMap. Operators that share a leader election lease never write
/// concurrently. If two operators take turns writing, they must have the same operator ID but different leases. Without this detection, the
/// two operators would silently undo each other's changes.
/// </summary>
internal sealed class RecordWriters(string ownName)
{
    /// <summary>
    /// How many times another operator must overwrite this operator's cluster record before a conflict is reported. Once is not enough,
    /// because an operator that has just lost its lease may still have one write in flight.
    /// </summary>
    private const int OverwriteLimit = 2;

    /// <summary>The time without writes to the cluster record after which the other operator is assumed to have stopped.</summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How often this operator refreshes the conflict annotation on the cluster record while a conflict lasts. The interval must be much
    /// shorter than <c>QuietPeriod</c>. Otherwise, the other operator would resume writing and the conflict would repeat.
    /// </summary>
    private static readonly TimeSpan ReminderInterval = QuietPeriod / 3;

    private string? _lastSeenVersion;
    private bool _wasLastWriteOwned;
    private bool _isConflictFlagged;
    private long _ownWriteAt;
    private int _overwriteCount;
    private string? _otherWriter;
    private long _otherWriteAt;

    /// <summary>Creates a unique name for this operator process. In Kubernetes, the host name is the pod name.</summary>
    public static string GenerateName() => $"{Environment.MachineName}_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    /// <param name="writer">The operator that last wrote the cluster record, or null if the record does not name a writer.</param>
    /// <param name="contender">The operator that the writer is notifying of a conflict, or null if the record flags no conflict.</param>
    /// <returns>The other operator that also writes the record, or null if there is no conflict.</returns>
    public OtherOperator? DetectRivalOperator(string? writer, string? contender, string? version, TimeProvider time)
    {
        var isNewVersion = version is not null && version != _lastSeenVersion;
        if (isNewVersion)
        {
            _lastSeenVersion = version;
            TrackWrite(writer, contender, time);
        }

        ForgetOverwritesAfterQuietPeriod(time);
        if (_otherWriter is null || _overwriteCount < OverwriteLimit)
        {
            return null;
        }

        var isRecentlyReported = _isConflictFlagged && time.GetElapsedTime(_ownWriteAt) < ReminderInterval;
        return new(_otherWriter, isRecentlyReported);
    }

    private void ForgetOverwritesAfterQuietPeriod(TimeProvider time)
    {
        if (_overwriteCount > 0 && time.GetElapsedTime(_otherWriteAt) >= QuietPeriod)
        {
            _overwriteCount = 0;
        }
    }

    private void TrackWrite(string? writer, string? contender, TimeProvider time)
    {
        _isConflictFlagged = contender is not null;
        if (writer == ownName)
        {
            _wasLastWriteOwned = true;
            _ownWriteAt = time.GetTimestamp();
        }
        else if (writer is not null)
        {
            TrackRivalWrite(writer, hasRivalReportedConflict: contender == ownName, time);
        }
    }

    private void TrackRivalWrite(string writer, bool hasRivalReportedConflict, TimeProvider time)
    {
        var isContested = _wasLastWriteOwned || _overwriteCount > 0 || hasRivalReportedConflict;
        if (!isContested)
        {
            return;
        }

        if (hasRivalReportedConflict)
        {
            _overwriteCount = OverwriteLimit;
        }
        else if (_wasLastWriteOwned)
        {
            _overwriteCount++;
        }

        _otherWriter = writer;
        _otherWriteAt = time.GetTimestamp();
        _wasLastWriteOwned = false;
    }
}
