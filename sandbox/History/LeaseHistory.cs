using System.Collections.Immutable;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// What clients were told of their leases. A key is there for as long as its lease was renewed in time: a lease runs out later than it was
/// granted for, since a new leader begins to count anew, and never sooner. It is gone when the lease was revoked, or ran out long ago.
/// </summary>
public sealed class LeaseHistory
{
    /// <summary>Milliseconds for which a lease may be there after its time under one leader, who has to commit its end.</summary>
    private const long LongAgo = 30_000;

    private readonly Dictionary<long, Course> _leases = [];

    private LeaseHistory() { }

    public static string PathBeside(string historyPath) => historyPath + ".leases";

    public static async Task<LeaseHistory> ReadAsync(string path, CancellationToken cancellationToken) =>
        Of(await AppendedLines.ReadAsync<LeaseEvent>(path, cancellationToken));

    public static LeaseHistory Of(IEnumerable<LeaseEvent> events)
    {
        var history = new LeaseHistory();
        foreach (var one in events)
        {
            if (!history._leases.TryGetValue(one.Lease, out var course))
            {
                history._leases[one.Lease] = course = new();
            }

            course.Hear(one);
        }

        return history;
    }

    /// <param name="versions">Of etcd that took part; none where that is not known.</param>
    public LeaseResult Verify(IReadOnlyCollection<string> versions) =>
        new(
            _leases.Values.Count(course => course.HadKey),
            _leases.Values.Sum(course => course.Demanded),
            EtcdFaults.RevokesRenewedLeases(versions) ? [] : Keys(course => course.EndedEarly),
            Keys(course => course.Stayed)
        );

    private ImmutableArray<string> Keys(Func<Course, bool> are) =>
        [.. _leases.Where(lease => are(lease.Value)).Select(lease => LeaseEvent.KeyOf(lease.Key)).Order(StringComparer.Ordinal)];

    /// <summary>One lease, as far as its client knows of it. All times are those of the client's clock.</summary>
    private sealed class Course
    {
        private bool _attached;
        private bool _revoking;

        // It cannot have run out before this.
        private long _surelyUntil;

        // Nobody has granted it any time after this; null where a renewal without an answer may do so at any moment.
        private long? _lastGranted = 0;
        private long? _revoked;
        private (ulong Number, long Since) _term;

        // The start of the latest call that needed a quorum. The next leader is elected after this time.
        private long _leaderConfirmedAt;

        public bool HadKey { get; private set; }

        /// <summary>Reads that had to find the key.</summary>
        public int Demanded { get; private set; }

        public bool EndedEarly { get; private set; }

        public bool Stayed { get; private set; }

        public void Hear(LeaseEvent one)
        {
            if (one.Term > _term.Number)
            {
                // etcd renews leases without a quorum, so a deposed leader may have acknowledged the latest renewal
                // (https://github.com/etcd-io/etcd/issues/15247). The new leader restarts the TTL at its election.
                _surelyUntil = Math.Min(_surelyUntil, _leaderConfirmedAt + (one.Seconds * 1000));
                _term = (one.Term, one.Ended);
            }

            if (one is { Outcome: LeaseOutcome.Ok, Call: not LeaseCall.Renew })
            {
                _leaderConfirmedAt = one.Sent;
            }

            switch (one.Call)
            {
                case LeaseCall.Grant when one.Outcome == LeaseOutcome.Ok:
                    Extend(one);
                    break;
                case LeaseCall.Attach when one.Outcome == LeaseOutcome.Ok:
                    (HadKey, _attached) = (true, one.Ended <= _surelyUntil);
                    break;
                case LeaseCall.Renew when one.Outcome == LeaseOutcome.Ok && one.Term == _term.Number:
                    // One that comes too late may be answered while the lease is being revoked (etcd's issue 14758).
                    _attached &= one.Ended <= _surelyUntil;
                    Extend(one);
                    break;
                case LeaseCall.Renew when one.Outcome is LeaseOutcome.Ok or LeaseOutcome.Unknown:
                    _lastGranted = null;
                    break;
                case LeaseCall.Revoke:
                    _revoking = true;
                    _revoked ??= one.Outcome == LeaseOutcome.Unknown ? null : one.Ended;
                    break;
                case LeaseCall.Read when one.Outcome == LeaseOutcome.Ok:
                    Stayed |= one.Sent >= _revoked || one.Sent > RanOut(one.Seconds) + LongAgo;
                    Demanded += HasToBeThere(one) ? 1 : 0;
                    break;
                case LeaseCall.Read when one.Outcome == LeaseOutcome.Gone:
                    EndedEarly |= HasToBeThere(one);
                    break;
            }
        }

        private void Extend(LeaseEvent granted)
        {
            _surelyUntil = granted.Sent + (granted.Seconds * 1000);
            _lastGranted = _lastGranted is null ? null : granted.Ended;
        }

        private bool HasToBeThere(LeaseEvent read) => _attached && !_revoking && read.Ended <= _surelyUntil;

        /// <summary>When it has run out at the latest, if the leader has been the same since; null where that is not known.</summary>
        private long? RanOut(long seconds) => _lastGranted is { } last ? Math.Max(last, _term.Since) + (seconds * 1000) : null;
    }
}

/// <param name="Demanded">How many reads had to find a key, and did.</param>
/// <param name="EndedEarly">Keys that were gone although their lease was renewed in time.</param>
/// <param name="Stayed">Keys that were there although their lease was revoked, or had run out long ago.</param>
public sealed record LeaseResult(int Leases, int Demanded, ImmutableArray<string> EndedEarly, ImmutableArray<string> Stayed)
{
    public bool Holds => EndedEarly.IsEmpty && Stayed.IsEmpty;

    public override string ToString() =>
        !Holds
            ? $"leases broken: ended early {EndedEarly.Length}{ClientVerdict.Some(EndedEarly)}, there after their end "
                + $"{Stayed.Length}{ClientVerdict.Some(Stayed)}"
            : $"leases: {Leases}, their keys found {Demanded} times while they had to be there, and none after its lease's end";
}
