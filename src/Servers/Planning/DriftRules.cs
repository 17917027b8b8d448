using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Servers.Steps;
using GitOpsOperator.Specs;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>What somebody has changed of the live objects: reverted, or left in mode <c>report</c>.</summary>
internal static class DriftRules
{
    private static readonly string[] FileKinds = ["ConfigMap/", "Secret/"];

    /// <summary>What processes read is put back whatever the pods wait for.</summary>
    public static Act? RevertFiles(ServerComparison context) => Revert(context, IsFile);

    public static Act? Revert(ServerComparison context) => Revert(context, fact => !IsFile(fact));

    /// <summary>Everything that git says was in force, and the mode lets nothing else be changed.</summary>
    public static bool IsReportOnly(ServerComparison context) =>
        context.Desired.RepositoryMode == DriftMode.Report
        && context.IsReached
        && context.DesiredFiles is { } files
        && context.Live.Confirmed?.Digest == files.Digest;

    /// <summary>
    /// Returns whether a step answers nobody's edit: it only writes something down, or takes back files that were published for git and
    /// never confirmed. A reload comes only while all files are as they were written.
    /// </summary>
    public static bool EndsOwnChange(ServerComparison context, ServerStep step) =>
        step switch
        {
            ServerStep.Confirm or ServerStep.Suspect or ServerStep.Reload or ServerStep.TakeApproval { Digest: null } => true,
            ServerStep.Publish publish => context.HasPublishedOtherThan(publish.Files),
            _ => false,
        };

    public static Blocked NotDone(ServerComparison context, ServerStep step) =>
        new(
            ReconcileBlockers.ReportOnly,
            $"the mode is report, so this is not done: {step.Describe(context.Live).Sentence}",
            $"Set the repository's mode to correct, or change the live {context.Words.Name} back by hand"
        );

    private static Act? Revert(ServerComparison context, Func<DriftFact, bool> isMeant) =>
        context.Live.Drifts.FirstOrDefault(fact => fact.Reverts && isMeant(fact)) is { } fact
            ? new(new ServerStep.RevertDrift(fact.Target))
            : null;

    private static bool IsFile(DriftFact fact) => FileKinds.Any(kind => fact.Target.StartsWith(kind, StringComparison.Ordinal));
}
