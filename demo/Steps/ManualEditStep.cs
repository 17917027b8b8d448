namespace GitOpsOperator.Demo.Steps;

/// <summary>
/// Edits the live cluster with kubectl. The operator reverts the edit and reports the field and its manager on the status branch.
/// </summary>
internal static class ManualEditStep
{
    private const string DriftPath = "drift/default/orders.md";
    private const string DriftDataPath = "drift/default/orders.yaml";

    /// <summary>Makes an edit that stops no member, so the demo does not have to wait for a recovery.</summary>
    public static Task LowerBudgetAsync(DemoContext context, CancellationToken cancellationToken) =>
        EditAsync(
            context,
            ["patch", "poddisruptionbudget", "orders-voters", "--type=merge", "--patch", "spec: {minAvailable: 1}"],
            "spec.minAvailable",
            cancellationToken
        );

    public static async Task ScaleToZeroAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var member = (await context.StatusAsync(cancellationToken)).Members.First(member => member.Role == "voter").Name;
        await EditAsync(context, ["scale", "statefulset", member, "--replicas=0"], "spec.replicas", cancellationToken);
        var status = await context.StatusUntilAsync(
            $"{member} to become healthy again",
            status => status.Phase == "Converged" && status.HealthyVoters == 3,
            cancellationToken
        );
        context.Terminal.Good($"status in Git: {status.Summary}");
    }

    private static async Task EditAsync(DemoContext context, string[] arguments, string field, CancellationToken cancellationToken)
    {
        var quotedArguments = arguments.Select(argument => argument.Contains(' ', StringComparison.Ordinal) ? $"'{argument}'" : argument);
        context.Terminal.Print($"$ kubectl {string.Join(' ', quotedArguments)}");
        await context.Environment.KubectlAsync(arguments, cancellationToken);

        await context.FileUntilAsync(
            DriftDataPath,
            "the operator to revert the edit and report its author",
            text => DriftFile.Parse(text).Drifts.Any(entry => IsRevertedEdit(entry, field)),
            cancellationToken
        );
        context.Terminal.Print($"{DriftPath} on branch {DemoContext.StatusBranch}:");
        context.Terminal.QuoteMarkdown(await context.FileUntilAsync(DriftPath, "the drift report", _ => true, cancellationToken));
        context.Terminal.Good($"the operator reverted {field} and reported the edit in Git");
    }

    private static bool IsRevertedEdit(DriftFile.Entry entry, string field) =>
        entry.CuredAt is not null && entry.Path == field && entry.ChangedBy.Contains("kubectl", StringComparison.Ordinal);
}
