namespace GitOpsOperator.Demo.Steps;

/// <summary>
/// Edits the live cluster with kubectl. The operator reverts the edit and reports the field and its manager on the status branch.
/// </summary>
internal static class ManualEditStep
{
    private const string DriftPath = "drift/default/orders.md";
    private const string DriftDataPath = "drift/default/orders.yaml";

    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var member = (await context.StatusAsync(cancellationToken)).Members.First(member => member.Role == "voter").Name;
        string[] edit = ["scale", "statefulset", member, "--replicas=0"];
        context.Terminal.Print($"$ kubectl {string.Join(' ', edit)}");
        await context.Environment.KubectlAsync(edit, cancellationToken);

        await context.FileUntilAsync(
            DriftDataPath,
            "the operator to revert the edit and report its author",
            text => DriftFile.Parse(text).Drifts.Any(IsRevertedEdit),
            cancellationToken
        );
        var drift = await context.FileUntilAsync(DriftPath, "the drift report", _ => true, cancellationToken);
        context.Terminal.Print($"{DriftPath} on the status branch:");
        context.Terminal.Quote(drift);
        var status = await context.StatusUntilAsync(
            $"{member} to become healthy again",
            status => status.Phase == "Converged" && status.HealthyVoters == 3,
            cancellationToken
        );
        context.Terminal.Good($"status in Git: {status.Summary}");
    }

    private static bool IsRevertedEdit(DriftFile.Entry entry) =>
        entry.CuredAt is not null
        && entry.Path.Contains("replicas", StringComparison.Ordinal)
        && entry.ChangedBy.Contains("kubectl", StringComparison.Ordinal);
}
