using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Decisions.Steps;

/// <summary>Describes the steps that several domains have, so that their plans report the same effects and risks.</summary>
public static class CommonSteps
{
    /// <summary>Kubernetes cannot shrink a volume, so only a domain that replaces volumes can undo an expansion.</summary>
    public static StepDescription DescribeExpansion(string memberName, Quantity oldSize, Quantity newSize, string? undo = null) =>
        DescribeChange(memberName, $"expand {memberName}'s volume from {oldSize} to {newSize}", undo) with
        {
            PermanentLoss = undo is null ? $"the volumes cannot shrink from {newSize} to {oldSize} again" : null,
            ClientImpact = ClientImpact.NoneIf("the storage class supports online volume expansion"),
        };

    /// <param name="target">The object's kind and name, as in <see cref="IRevertStep.Target"/>.</param>
    public static StepDescription DescribeRevert(string target) =>
        DescribeChange(target, $"revert {target} to match the manifest", undo: "repeat the manual change");

    public static StepDescription DescribeKeptPod(string podName) =>
        DescribeChange(podName, $"keep pod {podName}, which already matches the manifest", undo: "revert the change");

    public static StepDescription DescribeOrphaning(string statefulSetName) =>
        DescribeChange(
            statefulSetName,
            $"delete StatefulSet {statefulSetName} so that it can be recreated (the pods and volumes are kept)",
            undo: "recreate the previous StatefulSet"
        );

    private static StepDescription DescribeChange(string subject, string sentence, string? undo) =>
        new()
        {
            Symbol = StepSymbol.Change,
            Subject = subject,
            Sentence = sentence,
            ClientImpact = ClientImpact.None,
            Risk = RiskClass.None,
            Undo = undo,
            IsMinor = false,
            IsDisruptive = false,
        };
}
