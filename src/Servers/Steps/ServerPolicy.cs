using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Steps;

/// <summary>Judges the steps of servers whose document was recalled from the cluster by the policy of its repository.</summary>
public static class ServerPolicy
{
    /// <summary>Returns why the step is forbidden. Null if it may run, as do those that give running servers their configuration.</summary>
    public static Finding? FindViolation(PolicyViolations violations, ServerStep step) =>
        violations.Cluster ?? (LeadsToPod(step) ? violations.Pods : null);

    private static bool LeadsToPod(ServerStep step) =>
        step switch
        {
            ServerStep.Begin or ServerStep.ApplySet or ServerStep.Restart or ServerStep.TakeOver or ServerStep.OrphanStatefulSet => true,
            ServerStep.RevertDrift revert => revert.Target.Split('/')[0] is "StatefulSet" or "DaemonSet",
            _ => false,
        };
}
