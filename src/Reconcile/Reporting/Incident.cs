using System.Collections.Immutable;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>The loss of a member and its outcome. The last incident stays in the status after it has ended.</summary>
/// <param name="Lost">When the member stopped being healthy.</param>
/// <param name="Because">The cause as observed then.</param>
/// <param name="Ended">When the member was healthy again or was removed. Null until then.</param>
/// <param name="Outcome">How the incident ended. Null until then.</param>
public sealed record Incident(string Member, DateTimeOffset Lost, string Because, DateTimeOffset? Ended = null, string? Outcome = null)
{
    /// <summary>Shortest outage that counts as a loss. A restarting process takes about as long.</summary>
    public static readonly TimeSpan Least = TimeSpan.FromSeconds(10);

    /// <summary>Describes the incident in one line.</summary>
    public string Text(DateTimeOffset now) =>
        $"{Member} was lost {AgeText.Format(now - Lost)} ago: {Because}"
        + (Ended is { } ended ? $"; {Outcome} after {AgeText.Format(ended - Lost)}" : "");

    /// <summary>Returns the cluster's last incident after another observation, or the same object if nothing has changed.</summary>
    /// <param name="isOver">Whether the cluster has converged, so that a member that has left is not replaced.</param>
    internal static Incident? After(Incident? last, ImmutableArray<MemberReport> members, bool isOver, DateTimeOffset now)
    {
        if (last is { Ended: null })
        {
            return members.FirstOrDefault(member => member.Name == last.Member) switch
            {
                { Healthy: true } => last with { Ended = now, Outcome = "healthy again" },
                null when Successors(last, members) is { Length: > 0 } newcomers => last with
                {
                    Ended = now,
                    Outcome = $"replaced by {newcomers}",
                },
                null when isOver => last with { Ended = now, Outcome = "removed" },
                _ => last,
            };
        }

        return members.FirstOrDefault(member => member is { IsLost: true, Since: { } since } && now - since >= Least) is { } lost
            ? new(lost.Name, lost.Since!.Value, lost.Detail)
            : last;
    }

    private static string Successors(Incident last, ImmutableArray<MemberReport> members) =>
        string.Join(", ", members.Where(member => member.Healthy && member.FirstSeen > last.Lost).Select(member => member.Name));
}
