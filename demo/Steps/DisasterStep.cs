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
        context.Terminal.Say($"The volumes of {string.Join(", ", members[1..])} are emptied. etcd serves nobody any more.");
        foreach (var member in members[1..])
        {
            await context.Environment.WipeAsync($"{member}-0", cancellationToken);
        }

        var lost = await context.StatusUntilAsync(
            "the loss, and what can be done",
            status => status.Blocked is { Rule: "quorum-lost" } && Approval().IsMatch(status.Blocked.Remediation),
            cancellationToken
        );
        context.Terminal.Say("git says what can be done, and what that would cost:");
        context.Terminal.Quote(lost.Blocked!.Remediation);

        await context.Clone.ReplaceAsync(
            GitContext.File,
            "  labels:",
            $"  annotations:\n    {Approval().Match(lost.Blocked.Remediation).Value}\n  labels:",
            cancellationToken
        );
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.ShowPlanAsync(cancellationToken);
        await context.Clone.PushAsync($"Go on with what {members[0]} has stored", cancellationToken);
        var status = await context.StatusUntilAsync(
            "a cluster that serves again",
            status =>
                status.Members.All(member => !members.Contains(member.Name))
                && status.Conditions.Any(condition => condition is { Type: "Ready", Status: "True" }),
            cancellationToken
        );
        context.Terminal.Good($"git says: {status.Summary}");
        await context.AsPlannedAsync(cancellationToken);
    }

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]{16}\"")]
    private static partial Regex Approval();
}
