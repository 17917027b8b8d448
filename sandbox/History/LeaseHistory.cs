using System.Collections.Immutable;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Verifies the responses to lease operations. A key must exist as long as its lease is renewed in time. A lease can expire late, because a
/// new leader restarts the TTL, but it must never expire early. The key must not exist after the lease is revoked, or long after it
/// expires.
/// </summary>
public sealed class LeaseHistory
{
    /// <summary>
    /// How long a lease may outlive its TTL under one leader, in milliseconds. The leader needs time to commit the expiry.
    /// </summary>
    private const long LongAgo = 30_000;

    private readonly Dictionary<long, LeaseTimeline> _leases = [];

    private LeaseHistory() { }

    public static string PathBeside(string historyPath) => historyPath + ".leases";

    public static async Task<LeaseHistory> ReadAsync(string path, CancellationToken cancellationToken) =>
        Of(await AppendedLines.ReadAsync<LeaseEvent>(path, cancellationToken));

    public static LeaseHistory Of(IEnumerable<LeaseEvent> events)
    {
        var history = new LeaseHistory();
        foreach (var leaseEvent in events)
        {
            if (!history._leases.TryGetValue(leaseEvent.Lease, out var course))
            {
                history._leases[leaseEvent.Lease] = course = new();
            }

            course.Record(leaseEvent);
        }

        return history;
    }

    /// <param name="versions">The etcd versions that ran during the test. Empty if they are unknown.</param>
    public LeaseResult Verify(IReadOnlyCollection<string> versions) =>
        new(
            _leases.Values.Count(course => course.HadKey),
            _leases.Values.Sum(course => course.Demanded),
            EtcdFaults.RevokesRenewedLeases(versions) ? [] : Keys(course => course.EndedEarly),
            Keys(course => course.Stayed)
        );

    private ImmutableArray<string> Keys(Func<LeaseTimeline, bool> are) =>
        [.. _leases.Where(lease => are(lease.Value)).Select(lease => LeaseEvent.FormatKey(lease.Key)).Order(StringComparer.Ordinal)];

    /// <summary>Tracks one lease as its client observed it. All times are on the client's clock.</summary>
    private sealed class LeaseTimeline
    {
        private bool _attached;
        private bool _revoking;

        // The earliest time at which the lease can expire.
        private long _surelyUntil;

        // The latest time at which the TTL can have restarted. Null if a renewal with an unknown outcome could still take effect.
        private long? _lastGranted = 0;
        private long? _revoked;
        private (ulong Number, long Since) _term;

        // The start of the latest call that needed a quorum. The next leader is elected after this time.
        private long _leaderConfirmedAt;

        public bool HadKey { get; private set; }

        /// <summary>The number of successful reads during which the key was required to exist.</summary>
        public int Demanded { get; private set; }

        public bool EndedEarly { get; private set; }

        public bool Stayed { get; private set; }

        public void Record(LeaseEvent leaseEvent)
        {
            if (leaseEvent.Term > _term.Number)
            {
                // etcd renews leases without a quorum, so a deposed leader may have acknowledged the latest renewal
                // (https://github.com/etcd-io/etcd/issues/15247). The new leader restarts the TTL at its election.
                _surelyUntil = Math.Min(_surelyUntil, _leaderConfirmedAt + (leaseEvent.Seconds * 1000));
                _term = (leaseEvent.Term, leaseEvent.Ended);
            }

            if (leaseEvent is { Outcome: LeaseOutcome.Ok, Call: not LeaseCall.Renew })
            {
                _leaderConfirmedAt = leaseEvent.Sent;
            }

            switch (leaseEvent.Call)
            {
                case LeaseCall.Grant when leaseEvent.Outcome == LeaseOutcome.Ok:
                    Extend(leaseEvent);
                    break;
                case LeaseCall.Attach when leaseEvent.Outcome == LeaseOutcome.Ok:
                    (HadKey, _attached) = (true, leaseEvent.Ended <= _surelyUntil);
                    break;
                case LeaseCall.Renew when leaseEvent.Outcome == LeaseOutcome.Ok && leaseEvent.Term == _term.Number:
                    // etcd can acknowledge a late renewal while it is revoking the lease (etcd issue 14758).
                    _attached &= leaseEvent.Ended <= _surelyUntil;
                    Extend(leaseEvent);
                    break;
                case LeaseCall.Renew when leaseEvent.Outcome is LeaseOutcome.Ok or LeaseOutcome.Unknown:
                    _lastGranted = null;
                    break;
                case LeaseCall.Revoke:
                    _revoking = true;
                    _revoked ??= leaseEvent.Outcome == LeaseOutcome.Unknown ? null : leaseEvent.Ended;
                    break;
                case LeaseCall.Read when leaseEvent.Outcome == LeaseOutcome.Ok:
                    Stayed |= leaseEvent.Sent >= _revoked || leaseEvent.Sent > RanOut(leaseEvent.Seconds) + LongAgo;
                    Demanded += MustExist(leaseEvent) ? 1 : 0;
                    break;
                case LeaseCall.Read when leaseEvent.Outcome == LeaseOutcome.Gone:
                    EndedEarly |= MustExist(leaseEvent);
                    break;
            }
        }

        private void Extend(LeaseEvent granted)
        {
            _surelyUntil = granted.Sent + (granted.Seconds * 1000);
            _lastGranted = _lastGranted is null ? null : granted.Ended;
        }

        private bool MustExist(LeaseEvent read) => _attached && !_revoking && read.Ended <= _surelyUntil;

        /// <summary>Returns the latest possible expiry time if the leader does not change again, or null if that time is unknown.</summary>
        private long? RanOut(long seconds) => _lastGranted is { } last ? Math.Max(last, _term.Since) + (seconds * 1000) : null;
    }
}

/// <param name="Demanded">The number of successful reads during which the key was required to exist.</param>
/// <param name="EndedEarly">The keys that disappeared although their lease was renewed in time.</param>
/// <param name="Stayed">The keys that still existed after their lease was revoked or had long expired.</param>
public sealed record LeaseResult(int Leases, int Demanded, ImmutableArray<string> EndedEarly, ImmutableArray<string> Stayed)
{
    public bool Holds => EndedEarly.IsEmpty && Stayed.IsEmpty;

    public override string ToString() =>
        !Holds
            ? $"lease violations: expired early {EndedEarly.Length}{ClientVerdict.Some(EndedEarly)}, outlived their lease "
                + $"{Stayed.Length}{ClientVerdict.Some(Stayed)}"
            : $"leases: {Leases}, reads that found a live lease's key: {Demanded}, no key outlived its lease";
}
