using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Steps;

/// <summary>Enforces the repository's policy on steps for a manifest that was restored from Kubernetes.</summary>
public static class ServerPolicy
{
    /// <summary>
    /// Returns the policy violation that forbids a step, or null if the step is allowed. Violations of the pod policy do not forbid
    /// configuration updates for running servers.
    /// </summary>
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
