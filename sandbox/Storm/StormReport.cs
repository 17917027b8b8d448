using System.Globalization;
using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Formats the result of a storm as text.</summary>
internal static class StormReport
{
    public static IEnumerable<string> Of(StormOptions options, StormVerdict verdict, IReadOnlyDictionary<string, int> counts, string status)
    {
        var puts = verdict.Puts;
        yield return string.Create(CultureInfo.InvariantCulture, $"seed {options.Seed}, minutes {options.Duration.TotalMinutes:0.#}");
        yield return $"acknowledged {puts.Acknowledged}, unknown {puts.Unknown}, refused {puts.Refused}, lost "
            + (verdict.Lost is { } lost ? $"{lost.Count}{ClientVerdict.Some(lost)}" : "unknown (cannot read the cluster)")
            + $", longest pause {puts.MaxPause()} ms";
        if (verdict.WriterEnded is { } ended)
        {
            yield return $"the writer exited early: {ended}";
        }

        foreach (var line in verdict.Clients.Lines)
        {
            yield return line;
        }

        var rollouts = verdict.Rollouts;
        yield return $"waits for the window {rollouts.WindowWaits}, waits for the wave {rollouts.WaveWaits}"
            + (rollouts.IsUntested ? ". VIOLATION: a storm of this length must wait for both" : "");
        foreach (var violation in rollouts.Violations)
        {
            yield return $"  VIOLATION: {violation}";
        }

        yield return "actions: "
            + string.Join(", ", counts.OrderBy(count => count.Key, StringComparer.Ordinal).Select(count => $"{count.Key} {count.Value}"));
        yield return $"volumes deleted: {verdict.Volumes.Count}, by hand {verdict.Volumes.Count(volume => volume.ByPerson)}, "
            + $"while a quorum listed the member {verdict.Volumes.Count(volume => volume.OfListedMember)}, "
            + $"unclear {verdict.Volumes.Count(volume => volume.Unclear)}";
        foreach (var volume in verdict.Volumes)
        {
            yield return string.Create(
                CultureInfo.InvariantCulture,
                $"  {volume.At:HH:mm:ss} {volume.Claim}{(volume.ByPerson ? " by hand" : "")}: listed by {volume.ListedBy.Count} of "
                    + $"{volume.Responded} responding members, voters {volume.Voters}{(volume.OfListedMember ? " VIOLATION" : "")}"
            );
            foreach (var words in volume.Words)
            {
                yield return $"    {words}";
            }
        }

        yield return $"final status: {status}";
        yield return verdict.Converged is { } way ? $"not converged: {way}" : "converged";
        yield return verdict.Holds ? "verdict: holds" : "verdict: VIOLATED";
    }
}
