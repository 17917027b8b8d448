using System.Text.RegularExpressions;

namespace GitOpsOperator.Demo.Steps;

/// <summary>
/// Wipes the data of all members except one. After an approval, the operator recovers the cluster from the remaining member.
/// </summary>
internal static partial class DisasterStep
{
    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var members = (await context.StatusAsync(cancellationToken)).Members.Select(member => member.Name).ToArray();
        context.Terminal.Print($"Wiping the volumes of {string.Join(", ", members[1..])}. etcd will lose quorum and stop serving clients.");
        foreach (var member in members[1..])
        {
            await context.Environment.WipeAsync($"{member}-0", cancellationToken);
        }

        var lost = await context.StatusUntilAsync(
            "the quorum-lost blocker and its approval digest",
            status => status.Blocked is { Rule: "quorum-lost" } && Approval().IsMatch(status.Blocked.Remediation),
            cancellationToken
        );
        context.Terminal.Print("The status in Git explains how to recover and which data could be lost:");
        context.Terminal.Quote(lost.Blocked!.Remediation);

        await context.Clone.ReplaceAsync(
            GitContext.File,
            "  labels:",
            $"  annotations:\n    {Approval().Match(lost.Blocked.Remediation).Value}\n  labels:",
            cancellationToken
        );
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.ShowPlanAsync(cancellationToken);
        await context.Clone.PushAsync($"Recover orders from the data on {members[0]}", cancellationToken);
        var status = await context.StatusUntilAsync(
            "the recovered cluster to become ready",
            status =>
                status.Members.All(member => !members.Contains(member.Name))
                && status.Conditions.Any(condition => condition is { Type: "Ready", Status: "True" }),
            cancellationToken
        );
        context.Terminal.Good($"status in Git: {status.Summary}");
        await context.AsPlannedAsync(cancellationToken);
    }

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]{16}\"")]
    private static partial Regex Approval();
}
