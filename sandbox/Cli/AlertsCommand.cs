using System.CommandLine;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>The <c>alerts</c> command, which runs a webhook receiver for Alertmanager.</summary>
internal static class AlertsCommand
{
    public static Command Create()
    {
        var port = new Option<int>("--port") { Description = "Port to listen on, on all addresses", Required = true };
        var command = new Command(
            "alerts",
            "Run a webhook receiver for Alertmanager until interrupted. Prints one line for each alert that it receives."
        )
        {
            port,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                await AlertReceiver.RunAsync(parsed.GetRequiredValue(port), Console.Out, cancellationToken);
                return 0;
            }
        );
        return command;
    }
}
