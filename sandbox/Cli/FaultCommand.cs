using System.CommandLine;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>The <c>faultKind</c> command, which injects a fault into a pod or node.</summary>
internal static class FaultCommand
{
    public static Command Create()
    {
        var directory = SandboxCommands.Folder();
        var kind = new Argument<string>("fault")
        {
            Description = "One of:\n" + string.Join('\n', Faults.All.Select(faultKind => $"{faultKind.Name}: {faultKind.Description}")),
        };
        kind.CompletionSources.Add([.. Faults.All.Select(faultKind => faultKind.Name)]);
        kind.Validators.Add(result =>
        {
            var specified = result.Tokens[0].Value;
            if (Faults.Find(specified) is null)
            {
                result.AddError(
                    $"unknown fault '{specified}'. The faults are: {string.Join(", ", Faults.All.Select(faultKind => faultKind.Name))}"
                );
            }
        });
        var target = new Argument<string>("target") { Description = "Pod (NAME or NAMESPACE/NAME), or node name for a node fault" };
        var from = new Option<string?>("--from")
        {
            Description =
                "For partition: drop only the packets that the pod sends to ADDRESS, ADDRESS:PORT or ADDRESS/PREFIX:PORT. "
                + "Run the command again to block more destinations",
        };
        var seconds = new Option<string?>("--seconds")
        {
            Description =
                "For slow-disk, slow-start, slow-storage and silent-addresses: delay in seconds (0.2), or a range to pick from (1-120)",
        };
        var command = new Command("fault", "Inject a fault into a pod or a node.") { kind, target, directory, from, seconds };
        command.Validators.Add(result =>
        {
            if (result.GetValue(from) is not null && Faults.Find(result.GetValue(kind)) != Faults.Partition)
            {
                result.AddError("--from applies only to the partition fault");
            }
        });
        command.Validators.Add(result =>
        {
            var specified = result.GetValue(seconds);
            var lasts = Faults.Find(result.GetResult(kind)?.Tokens is [var first, ..] ? first.Value : null)?.Lasts == true;
            if (lasts != specified is not null)
            {
                result.AddError(
                    lasts ? "this fault requires --seconds, such as 20 or 1-120" : "--seconds applies only to faults that add a delay"
                );
            }
            else if (specified is not null && DelayRange.Parse(specified) is null)
            {
                result.AddError($"--seconds: '{specified}' is not a number of seconds, such as 20 or 1-120");
            }
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                SandboxCommand.FaultAsync(
                    parsed.GetRequiredValue(directory),
                    Faults.Find(parsed.GetRequiredValue(kind))!,
                    parsed.GetRequiredValue(target),
                    parsed.GetValue(from),
                    parsed.GetValue(seconds),
                    Console.Out,
                    cancellationToken
                )
        );
        return command;
    }
}
