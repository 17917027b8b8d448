using System.Security.Cryptography;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Who writes a cluster's record. Of the operators that share a lease one writes at a time. One that writes in turn with this one, which
/// leads all the while, has another lease and the same operator id: each undoes what the other does, and neither would ever say so.
/// </summary>
internal sealed class RecordWriters(string own)
{
    /// <summary>A writer that was fenced off may still have one write under way.</summary>
    private const int Limit = 2;

    /// <summary>Who has written nothing for so long is taken to have stopped.</summary>
    public static readonly TimeSpan Quiet = TimeSpan.FromMinutes(10);

    /// <summary>
    /// An operator that changes nothing any more says so much sooner than it would be taken to have stopped: the other one would go on, and
    /// both would begin again.
    /// </summary>
    private static readonly TimeSpan Reminder = Quiet / 3;

    private string? _version;
    private bool _isOurs;
    private bool _isNotice;
    private long _oursSince;
    private int _turns;
    private string? _other;
    private long _otherSince;

    /// <summary>A name for this life of an operator; the host's name is that of its pod.</summary>
    public static string NewName() => $"{Environment.MachineName}_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    /// <param name="writer">Who has written the record that is seen; null where it does not say.</param>
    /// <param name="contender">Whom the writer tells by it that both of them write; null where nobody is told.</param>
    /// <param name="version">resourceVersion of the record that is seen.</param>
    /// <returns>The other operator that writes in turn with this one; null where there is none.</returns>
    public OtherOperator? DetectRivalOperator(string? writer, string? contender, string? version, TimeProvider time)
    {
        if (version != _version && version is not null)
        {
            _version = version;
            _isNotice = contender is not null;
            if (writer == own)
            {
                _isOurs = true;
                _oursSince = time.GetTimestamp();
            }
            else if (writer is not null && (_isOurs || _turns > 0 || contender == own))
            {
                _turns = contender == own ? Limit : _turns + (_isOurs ? 1 : 0);
                _other = writer;
                _otherSince = time.GetTimestamp();
                _isOurs = false;
            }
        }

        if (_turns > 0 && time.GetElapsedTime(_otherSince) >= Quiet)
        {
            _turns = 0;
        }

        return _turns >= Limit ? new(_other!, IsTold: _isNotice && time.GetElapsedTime(_oursSince) < Reminder) : null;
    }
}
