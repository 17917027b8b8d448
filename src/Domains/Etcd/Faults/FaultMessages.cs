using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>Formats the results of a fault check for users.</summary>
internal static class FaultMessages
{
    public static FaultCheck Summarize(FaultFindings found) =>
        new(
            Headline(found)
                + (found.StoppedByRepair > 0 ? $"; after {Count(found.StoppedByRepair, "fault")} a later step stops them for a while" : ""),
            [
                $"At each of {Count(found.Moments, "moment")} of the plan every member was killed, lost its data and lost its node, and "
                    + "the operator was killed in the middle of each step",
                .. Ends(found),
                .. found.IsComplete ? Array.Empty<string>() : [$"There are more states than the {found.States} that were walked"],
                "The model knows members, pods, volumes and nodes; it does not know slow disks, networks that fail, or what else runs "
                    + "there",
            ],
            found.States,
            found.Served,
            found.IsComplete
        );

    private static string Headline(FaultFindings found)
    {
        if (found.WeakSteps.IsEmpty)
        {
            return $"Writes go on whichever member fails{(found.IsComplete ? "" : ", as far as was looked")}";
        }

        return found.WeakSteps.Length == found.Steps + 1
            ? "Whichever member fails, writes stop until a majority is up again"
            : $"If a member fails {When(found.WeakSteps)}, writes stop until a majority is up again";
    }

    private static string When(ImmutableArray<int> steps)
    {
        var during = steps.Where(step => step > 0).Select(step => step.ToString(CultureInfo.InvariantCulture)).ToArray();
        var before = steps.Contains(0) ? "before step 1" : "";
        return during switch
        {
            [] => before,
            [var one] => $"{(before.Length > 0 ? $"{before} or " : "")}during step {one}",
            [.. var first, var last] => $"{(before.Length > 0 ? $"{before} or " : "")}during steps {string.Join(", ", first)} or {last}",
        };
    }

    private static IEnumerable<string> Ends(FaultFindings found)
    {
        var all = found.Ends.Values.Sum();
        var asPlanned = found.Ends.GetValueOrDefault(FaultFindings.AsPlanned);
        yield return $"After {asPlanned} of {Count(all, "fault")} the cluster gets by itself to where the plan ends";
        foreach (var (end, times) in found.Ends.Where(end => end.Key != FaultFindings.AsPlanned))
        {
            yield return end switch
            {
                FaultFindings.Never => $"After {times} it never comes to rest, which is a defect of the operator",
                FaultFindings.Unknown => $"After {times} it was not walked to the end",
                _ => $"After {times} it waits until a person has done something [{end}]",
            };
        }
    }

    private static string Count(int count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");
}
