using System.CommandLine.Help;
using GitOpsOperator.Cli.Help;

namespace GitOpsOperator.Cli.Parsing;

internal static class CommandLine
{
    public static async Task<int> RunAsync(
        IReadOnlyList<string> arguments,
        ModuleFactory modules,
        InvocationConfiguration? invocation = null
    )
    {
        invocation ??= new();
        var terminal = new Terminal(invocation);
        var root = RootCommandFactory.Create(modules);

        // A shell completion request contains an incomplete command line, so handle it before parsing.
        if (arguments is [Completion.Command, ..])
        {
            terminal.Print(await Completion.ListCompletionsAsync(root, [.. arguments.Skip(1)]));
            return (int)ExitCode.Success;
        }

        var parsed = root.Parse(arguments);
        if (UsageError.Find(parsed) is { } error)
        {
            terminal.Warn(error);
            return (int)ExitCode.Error;
        }

        // By default, System.CommandLine ends the process two seconds after SIGTERM, which would interrupt a step.
        if (parsed.CommandResult.Command.Name is "run" or "sync")
        {
            invocation.ProcessTerminationTimeout = OperatorHost.ShutdownTimeout;
        }

        if (parsed.Action is not HelpAction)
        {
            return await parsed.InvokeAsync(invocation);
        }

        var help = await FormatHelpAsync(parsed, invocation.Error);
        await invocation.Output.WriteAsync(ProgramName.ReplaceIn(help, ProgramName.Current));
        return (int)ExitCode.Success;
    }

    private static async Task<string> FormatHelpAsync(ParseResult parsed, TextWriter error)
    {
        var command = parsed.CommandResult.Command;
        if (command is RootCommand)
        {
            return HelpText.FormatRoot(command);
        }

        using var help = new StringWriter();
        await parsed.InvokeAsync(new() { Output = help, Error = error });
        return HelpText.AppendExample(help.ToString(), command);
    }
}
