namespace GitOpsOperator.Demo.Steps;

/// <summary>Injects failures: a member loses its data, and the operator is killed during a change.</summary>
internal static class FailureSteps
{
    public static async Task MemberWipedAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var before = await context.StatusAsync(cancellationToken);
        var victim = before.Members.First(member => member.Role == "voter").Name;
        context.Terminal.Print($"Killing {victim} with SIGKILL and wiping its volume.");
        await context.Environment.WipeAsync($"{victim}-0", cancellationToken);
        var status = await context.StatusUntilAsync(
            $"a new member to replace {victim}",
            status =>
                status.Phase == "Converged"
                && status.HealthyVoters == before.HealthyVoters
                && status.Members.All(member => member.Name != victim),
            cancellationToken
        );
        context.Terminal.Good($"status in Git: {status.Summary}");
    }

    public static async Task OperatorKilledAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var commit = await context.CommitSizeAsync(3, 5, cancellationToken);

        // Wait for the step's Event first, because a restarted operator does not write the Events of earlier steps.
        await context.UntilDoneAsync("AddLearner", cancellationToken);
        await context.Environment.KillOperatorAsync();
        context.Terminal.Print("Killed the operator with SIGKILL. After a restart, it reads the live state and resumes the scale-up.");
        context.Environment.StartOperator();
        await context.ConvergedAsync(commit, 5, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
    }
}
