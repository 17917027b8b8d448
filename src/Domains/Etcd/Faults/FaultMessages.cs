using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Etcd.Faults;

internal static class FaultMessages
{
    public static FaultCheck Summarize(FaultFindings findings) =>
        new(
            string.Join(". ", ListConclusions(findings)),
            [.. ListDetails(findings)],
            findings.StateCount,
            findings.StatesWithQuorum,
            findings.IsComplete
        );

    /// <summary>Returns why the analysis does not support the verdict <c>Safe</c>, or null if every fault has an outcome.</summary>
    public static string? FindInconclusiveReason(FaultFindings? findings)
    {
        if (findings is not { IsComplete: true })
        {
            return "the fault analysis reached its limit";
        }

        return findings.FaultCountByOutcome.ContainsKey(FaultFindings.EndlessLoop) ? "a simulated recovery never ended" : null;
    }

    private static IEnumerable<string> ListConclusions(FaultFindings findings)
    {
        yield return FormatHeadline(findings);
        if (findings.DelayedQuorumLossCount > 0)
        {
            yield return "Some of the simulated faults cause a temporary write outage during a later step";
        }

        var newBlockers = findings
            .FaultCountByOutcome.Keys.Except(findings.BaselineOutcomes)
            .Where(outcome => outcome is not (FaultFindings.AsPlanned or FaultFindings.EndlessLoop or FaultFindings.Unknown))
            .ToArray();
        if (newBlockers.Length > 0)
        {
            yield return $"Some of the simulated faults require manual recovery [{string.Join(", ", newBlockers)}]";
        }

        if (findings.FaultCountByOutcome.ContainsKey(FaultFindings.EndlessLoop))
        {
            yield return "Some of the simulated faults make the operator loop forever. This is a bug in the operator";
        }

        if (!findings.IsComplete)
        {
            yield return "The fault simulation reached its limit, so the results are incomplete";
        }
    }

    private static string FormatHeadline(FaultFindings findings)
    {
        if (findings.StepsWithQuorumLoss.IsEmpty)
        {
            return "Writes continue if any single member fails";
        }

        var stepCountIncludingStart = findings.StepCount + 1;
        return findings.StepsWithQuorumLoss.Length == stepCountIncludingStart
            ? "If a member fails at any point, writes stop until quorum is restored"
            : $"If a member fails {DescribeFailureTimes(findings.StepsWithQuorumLoss)}, writes stop until quorum is restored";
    }

    private static string DescribeFailureTimes(ImmutableArray<int> steps)
    {
        const int BeforeFirstStep = 0;
        var failureTimes = new List<string>();
        if (steps.Contains(BeforeFirstStep))
        {
            failureTimes.Add("before step 1");
        }

        var stepNumbers = steps.Where(step => step > BeforeFirstStep).Select(step => step.ToString(CultureInfo.InvariantCulture)).ToArray();
        if (stepNumbers.Length == 1)
        {
            failureTimes.Add($"during step {stepNumbers[0]}");
        }
        else if (stepNumbers.Length > 1)
        {
            failureTimes.Add($"during step {string.Join(", ", stepNumbers[..^1])} or {stepNumbers[^1]}");
        }

        return string.Join(" or ", failureTimes);
    }

    private static IEnumerable<string> ListDetails(FaultFindings findings)
    {
        yield return "The simulation injected one fault at a time at "
            + $"{Plural.Format(findings.InjectionPoints, "point")} in the plan. It tested a crash, "
            + "data loss and node loss for each member, and an operator crash during each step";
        var limitNote = findings.IsComplete ? "" : " before it reached its limit";
        yield return $"The simulation explored {Plural.Format(findings.StateCount, "state")} ({findings.StatesWithQuorum} with quorum)"
            + limitNote;

        var totalFaults = Plural.Format(findings.FaultCountByOutcome.Values.Sum(), "fault");
        yield return $"For {findings.FaultCountByOutcome.GetValueOrDefault(FaultFindings.AsPlanned)} of {totalFaults}, "
            + "the plan completes without manual recovery";
        foreach (var (outcome, count) in findings.FaultCountByOutcome.Where(outcome => outcome.Key != FaultFindings.AsPlanned))
        {
            yield return outcome switch
            {
                FaultFindings.EndlessLoop => $"For {count} of {totalFaults}, the operator loops forever. This is a bug in the operator",
                FaultFindings.Unknown => $"For {count} of {totalFaults}, the simulation stopped before the outcome was known",
                _ => $"For {count} of {totalFaults}, the cluster requires manual recovery [{outcome}]",
            };
        }

        if (findings.DelayedQuorumLossCount > 0)
        {
            yield return $"For {findings.DelayedQuorumLossCount} of {totalFaults}, a later step causes a temporary write outage";
        }

        yield return "The simulation covers members, pods, volumes and nodes. It does not cover members that share a node, slow disks, "
            + "network failures or other workloads";
    }
}
