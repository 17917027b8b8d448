using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Reconcile.Status.History;

/// <summary>A member failure and its outcome. The cluster's status keeps the last incident even after the incident has ended.</summary>
/// <param name="Lost">The time when the member became unhealthy.</param>
/// <param name="Because">The cause that was observed when the member became unhealthy.</param>
/// <param name="Ended">The time when the member recovered or was removed, or null while the incident is ongoing.</param>
/// <param name="Outcome">A description of how the incident ended, or null while the incident is ongoing.</param>
public sealed record Incident(string Member, DateTimeOffset Lost, string Because, DateTimeOffset? Ended = null, string? Outcome = null)
{
    /// <summary>
    /// How long a member must be unresponsive before the operator records an incident. A normal process restart takes about this long.
    /// </summary>
    public static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(10);

    private const string FailoverNote = ". Failover to ";

    /// <summary>The time of each member's last crash that needs no further report. Not serialized, and ignored in comparisons.</summary>
    private ImmutableDictionary<string, DateTimeOffset>? KnownCrashes { get; init; }

    public bool Equals(Incident? other) =>
        (Member, Lost, Because, Ended, Outcome) == (other?.Member, other?.Lost, other?.Because, other?.Ended, other?.Outcome);

    public override int GetHashCode() => HashCode.Combine(Member, Lost, Because, Ended, Outcome);

    public string Describe(DateTimeOffset now)
    {
        var outcomeNote = Ended is { } endedAt ? $" ({Outcome} after {AgeText.Format(endedAt - Lost)})" : "";
        return $"{Member} was lost {AgeText.Format(now - Lost)} ago: {Because}{outcomeNote}";
    }

    /// <summary>Updates the cluster's last incident with a new observation. Simultaneous crashes are reported one after another.</summary>
    /// <param name="isConverged">Whether the cluster has converged, which means that a removed member will not be replaced.</param>
    internal static Incident? OpenOrCloseIfNeeded(
        Incident? lastIncident,
        ImmutableArray<MemberReport> members,
        bool isConverged,
        DateTimeOffset now
    )
    {
        // A failover may lose writes, a member without data is replaced at once, and a crash can recur. None needs a minimum duration.
        var crashed = members.Where(member => HasNewCrash(lastIncident, member)).ToList();
        var failed = members.Where(member => !member.Healthy && (member.Successor is not null || member.HasLostData)).Take(1);
        var changed = failed
            .Concat(crashed)
            .Select(member => OpenOrUpdate(lastIncident, member, crashed.Contains(member), now))
            .FirstOrDefault(candidate => candidate != lastIncident);
        var incident = changed ?? TrackLostMembers(lastIncident, members, isConverged, now);
        var knownCrashes = members
            .Where(member => member.LastCrash is not null && (member.Name == incident?.Member || !crashed.Contains(member)))
            .Select(member => KeyValuePair.Create(member.Name, member.LastCrash!.At));
        return incident is null
            ? null
            : incident with
            {
                KnownCrashes = ImmutableDictionary<string, DateTimeOffset>.Empty.SetItems(knownCrashes),
            };
    }

    /// <summary>An incident from an earlier operator process covers the crashes up to its own time.</summary>
    private static bool HasNewCrash(Incident? lastIncident, MemberReport member) =>
        member.LastCrash is { } crash
        && crash.At >= member.FirstSeen
        && lastIncident switch
        {
            null => true,
            { KnownCrashes: { } known } => known.GetValueOrDefault(member.Name) != crash.At,
            _ => crash.At > (lastIncident.Ended ?? lastIncident.Lost),
        };

    /// <summary>A failover can precede the kubelet's report of the crash, so an open incident can get its cause later.</summary>
    private static Incident OpenOrUpdate(Incident? lastIncident, MemberReport member, bool hasCrashed, DateTimeOffset now)
    {
        var crash = hasCrashed ? member.LastCrash : null;
        var hasRestarted = member.Healthy || member.IsResponsive;
        var cause = crash is not null && !member.HasLostData && (crash.IsKilled || hasRestarted) ? crash.Cause : member.Detail;
        if (lastIncident is not { Ended: null } || lastIncident.Member != member.Name)
        {
            return new(member.Name, crash?.At ?? member.Since ?? now, AddFailoverNote(cause, member.Successor));
        }

        var knownParts = lastIncident.Because.Split(FailoverNote);
        var bestCause = hasCrashed || member.HasLostData ? cause : knownParts[0];
        return lastIncident with { Because = AddFailoverNote(bestCause, knownParts.ElementAtOrDefault(1) ?? member.Successor) };
    }

    private static string AddFailoverNote(string cause, string? successor) => successor is null ? cause : cause + FailoverNote + successor;

    private static Incident? TrackLostMembers(
        Incident? lastIncident,
        ImmutableArray<MemberReport> members,
        bool isConverged,
        DateTimeOffset now
    )
    {
        if (lastIncident is { Ended: null })
        {
            var outcome = FindOutcome(lastIncident, members, isConverged);
            return outcome is null ? lastIncident : lastIncident with { Ended = now, Outcome = outcome };
        }

        var lostMember = members.FirstOrDefault(member => member.IsLost && now - member.Since >= MinDuration);
        return lostMember is null ? lastIncident : new(lostMember.Name, lostMember.Since!.Value, lostMember.Detail);
    }

    /// <summary>Returns null while the incident is ongoing.</summary>
    private static string? FindOutcome(Incident incident, ImmutableArray<MemberReport> members, bool isConverged)
    {
        var affectedMember = members.FirstOrDefault(member => member.Name == incident.Member);
        if (affectedMember is not null)
        {
            return affectedMember.Healthy ? "healthy again" : null;
        }

        var replacementNames = FormatReplacementNames(incident, members);
        if (replacementNames.Length > 0)
        {
            return $"replaced by {replacementNames}";
        }

        return isConverged ? "removed" : null;
    }

    private static string FormatReplacementNames(Incident incident, ImmutableArray<MemberReport> members) =>
        string.Join(", ", members.Where(member => member.Healthy && member.FirstSeen > incident.Lost).Select(member => member.Name));
}
