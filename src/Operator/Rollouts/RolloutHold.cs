using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status.Text;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>The reason why a pending cluster may not start, and the fix. This type contains every message of the planner.</summary>
/// <param name="NeedsPerson">False if the wait ends by itself as long as no cluster fails.</param>
/// <remarks>A <c>waveLabel</c> is a wave's position in the rollout, such as <c>wave 1 of 3 (canary)</c>.</remarks>
internal sealed record RolloutHold(Blocker Blocker, bool NeedsPerson)
{
    private const int MaxNames = 3;

    public string Text => $"{Blocker.Reason}. {Blocker.Remediation}";

    public static RolloutHold CreateForInactiveReplica() =>
        new(
            new(
                ChangeControlBlockers.WaveNotStarted,
                "the rollout is paused because the operator is not currently allowed to make changes",
                "The rollout resumes automatically when changes are allowed again"
            ),
            NeedsPerson: false
        );

    public static RolloutHold CreateForUnwritableRecord(string configMap) =>
        CreateStop(
            $"the rollout stopped because the operator cannot store its progress in the ConfigMap {configMap}",
            "Grant the operator permission to get, create and patch that ConfigMap, and check that its namespace exists and has "
                + "enough quota. The rollout then resumes automatically"
        );

    public static RolloutHold CreateForLimit(string waveLabel, Wave wave) =>
        CreateWait($"waiting for other clusters in {waveLabel}, which has a concurrency limit of {wave.AtOnce}");

    /// <summary>The reason is a fragment that <see cref="ToLaterWaveHold"/> completes.</summary>
    public static RolloutHold CreateForSoak(string waveLabel, Wave wave)
    {
        var soakSuffix = wave.Soak > TimeSpan.Zero ? $" and remain healthy for {AgeText.Format(wave.Soak)}" : "";
        return CreateWait($"{waveLabel} to converge{soakSuffix}");
    }

    /// <inheritdoc cref="CreateForSoak"/>
    public static RolloutHold CreateForInvalidMember(string waveLabel, RolloutMember member)
    {
        var isSkippingResource = member is { IsUnreadable: false, LostResource: not null };
        var cause = isSkippingResource ? $"{member.Key} skips {member.LostResource}" : DescribeInvalidMember(member);
        var fix = isSkippingResource
            ? $"Fix the error in the status of {member.Key}, remove the resource from Git, or revert the change"
            : "Correct the manifest in Git";
        return new(new Blocker(ChangeControlBlockers.WaveNotStarted, $"{waveLabel}, in which {cause}", fix), NeedsPerson: true);
    }

    /// <inheritdoc cref="CreateForSoak"/>
    public static RolloutHold CreateForUnapprovedMember(string waveLabel, RolloutMember member) =>
        new(
            new(
                ChangeControlBlockers.WaveNotStarted,
                $"{waveLabel}, in which {member.Key} needs an approval",
                $"Add the approval that the status of {member.Key} shows, or revert the change"
            ),
            NeedsPerson: true
        );

    /// <summary>Returns the hold of a later wave that waits for the wave with this hold.</summary>
    public RolloutHold ToLaterWaveHold(string waveLabel) =>
        Blocker.Kind == ChangeControlBlockers.RolloutStopped
            ? this
            : this with
            {
                Blocker = Blocker with
                {
                    Kind = NeedsPerson ? ChangeControlBlockers.RolloutStopped : Blocker.Kind,
                    Reason = $"{waveLabel} is waiting for {Blocker.Reason}",
                },
            };

    /// <summary>Adds the approval that lets a broken cluster receive its fix, unless the hold already offers an approval.</summary>
    public RolloutHold WithApprovalAdvice(List<MissingEvidence> missingEvidence)
    {
        var alreadyOffersApproval = Blocker.Approval is not null;
        if (alreadyOffersApproval)
        {
            return this;
        }

        var remediation = $"{Blocker.Remediation}. {DescribeShortcut(missingEvidence)}";
        return this with { Blocker = Blocker with { Remediation = remediation } };
    }

    public static RolloutHold CreateForFailures(List<RolloutMember> failedMembers, ImmutableArray<RolloutChange> changes)
    {
        var reason =
            $"the rollout stopped because {FormatClusterNames(failedMembers.Select(member => member.Key), MaxNames)} "
            + "failed after being updated";
        if (failedMembers.Find(member => member.Desired is null) is { } invalidMember)
        {
            return CreateStop($"{reason}, and {DescribeInvalidMember(invalidMember)}", "Correct the manifest in Git");
        }

        var regression = failedMembers.Select(member => member.Regression).FirstOrDefault(candidate => candidate is not null);
        var commits = FormatCommits(failedMembers.SelectMany(member => FindFailedCommits(member, changes)));
        var recovery = failedMembers.Count == 1 ? "cluster recovers" : "clusters recover";
        var fix = $"Revert {commits} or commit a fix. The rollout resumes automatically if the failed {recovery}";
        if (regression is { Problem: var problem, Approval: var approval })
        {
            return CreateStop($"{reason}: {problem}", $"{fix}. {approval}");
        }

        return CreateStop(reason, fix);
    }

    /// <summary>Returns the hold of a cluster whose change an earlier wave cannot pass without a new commit.</summary>
    public static RolloutHold CreateForUntestedChange(RolloutMember member, List<MissingEvidence> missingEvidence)
    {
        var firstEvidence = missingEvidence[0];
        var causes = firstEvidence.Tests.Take(MaxNames).Select(test => $"{test.Cluster} {DescribeTestState(test.State)}");
        var omittedCount = firstEvidence.Tests.Length - MaxNames;
        var omittedSuffix = omittedCount > 0 ? $", and {omittedCount} more clusters did not pass it" : "";
        var fix = DescribeFixForUntestedChange(firstEvidence, DescribeCommitsToRevert(member, missingEvidence));
        var hold = CreateStop(
            $"the change has not passed wave '{firstEvidence.Wave.Name}', because {string.Join(", ", causes)}{omittedSuffix}",
            $"{fix}. To roll out the change anyway, {DescribeApproval(missingEvidence)}"
        );
        return hold with { Blocker = hold.Blocker with { Approval = FormatApprovals(missingEvidence) } };
    }

    private static string DescribeCommitsToRevert(RolloutMember member, List<MissingEvidence> missingEvidence)
    {
        var memberCommits = missingEvidence
            .AsEnumerable()
            .Reverse()
            .SelectMany(evidence => evidence.Change.Parts[member.Key].Commits)
            .ToList();
        var firstEvidence = missingEvidence[0];
        var testedCommits = firstEvidence.Tests.SelectMany(test => firstEvidence.Change.Parts[test.Cluster].Commits);

        // Only the last commit of each file is known. In a change of several commits, that commit may be a fix.
        return testedCommits.Any(memberCommits.Contains) ? FormatCommits(memberCommits) : "the pending edits";
    }

    private static string DescribeFixForUntestedChange(MissingEvidence evidence, string commits)
    {
        var suspendedTests = evidence.Tests.Where(test => test.State == TestState.Suspended).ToList();
        if (suspendedTests.Count > 0)
        {
            return $"Resume {suspendedTests[0].Cluster} to test the change, or revert {commits}";
        }

        return evidence.Tests.Any(test => test.State == TestState.Stopped)
            ? $"Start that cluster again to test the change, or revert {commits}"
            : $"Revert {commits} in all manifests";
    }

    /// <summary>Returns the hold of a broken cluster whose fix also changes an earlier wave.</summary>
    public static RolloutHold CreateForUntestedFix(string waveLabel, List<MissingEvidence> missingEvidence) =>
        new(
            new(
                ChangeControlBlockers.WaveNotStarted,
                $"{waveLabel} is waiting for wave '{missingEvidence[0].Wave.Name}' to test the same change",
                $"The rollout continues automatically. {DescribeShortcut(missingEvidence)}"
            ),
            NeedsPerson: false
        );

    public static string FormatClusterNames(IEnumerable<ClusterKey> clusters, int limit) => ShortList.Join(clusters.Order(), limit);

    private static RolloutHold CreateWait(string reason) =>
        new(new(ChangeControlBlockers.WaveNotStarted, reason, "The rollout continues automatically"), NeedsPerson: false);

    private static RolloutHold CreateStop(string reason, string fix) =>
        new(new(ChangeControlBlockers.RolloutStopped, reason, fix), NeedsPerson: true);

    /// <summary>Returns the commits that made the edits with which a cluster failed, newest first.</summary>
    private static IEnumerable<string> FindFailedCommits(RolloutMember member, ImmutableArray<RolloutChange> changes)
    {
        List<string> commits = [];
        foreach (var change in changes.Reverse())
        {
            var part = change.Parts.GetValueOrDefault(member.Key);
            if (part is not null && part.Edits.Any(edit => edit.Result == EditResult.Failed && member.MayContainEdit(edit)))
            {
                commits.AddRange(part.Commits);
            }
        }

        return commits.DefaultIfEmpty(PlanText.ShortenCommit(member.Entry!.Revision));
    }

    private static string FormatCommits(IEnumerable<string> commits) => string.Join(", ", commits.Distinct().Take(MaxNames));

    private static string FormatApprovals(List<MissingEvidence> missingEvidence) =>
        string.Join(',', missingEvidence.Select(evidence => evidence.Approval).Distinct());

    private static string DescribeApproval(List<MissingEvidence> missingEvidence) =>
        ApprovalAdvice.DescribeForRepository(FormatApprovals(missingEvidence));

    private static string DescribeShortcut(List<MissingEvidence> missingEvidence) =>
        $"To apply the change to the failed clusters now, {DescribeApproval(missingEvidence)}";

    private static string DescribeInvalidMember(RolloutMember member) =>
        $"{member.Key} has {(member.Desired is null ? "an invalid manifest" : "selected an invalid resource")}";

    private static string DescribeTestState(TestState state) =>
        state switch
        {
            TestState.Failed => "failed with it",
            TestState.Suspended => "is suspended",
            TestState.Stopped => "is hibernating or deleted",
            TestState.Removed => "was removed from Git",
            _ => "no longer has the change",
        };
}
