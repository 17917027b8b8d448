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

    public string Describe(DateTimeOffset now)
    {
        var outcomeNote = Ended is { } endedAt ? $" ({Outcome} after {AgeText.Format(endedAt - Lost)})" : "";
        return $"{Member} was lost {AgeText.Format(now - Lost)} ago: {Because}{outcomeNote}";
    }

    /// <summary>
    /// Updates the cluster's last incident with a new observation. Returns the same instance if the incident is unchanged.
    /// </summary>
    /// <param name="isConverged">Whether the cluster has converged, which means that a removed member will not be replaced.</param>
    internal static Incident? OpenOrCloseIfNeeded(
        Incident? lastIncident,
        ImmutableArray<MemberReport> members,
        bool isConverged,
        DateTimeOffset now
    )
    {
        // A failover may lose writes, and a member without data is replaced at once. Both are incidents however short they are.
        var openMemberName = lastIncident is { Ended: null } ? lastIncident.Member : null;
        var failed = members.FirstOrDefault(member => !member.Healthy && (member.Successor is not null || member.HasLostData));
        if (failed is not null && failed.Name != openMemberName)
        {
            var failoverNote = failed.Successor is null ? "" : $". Failover to {failed.Successor}";
            return new(failed.Name, failed.Since ?? now, failed.Detail + failoverNote);
        }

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
