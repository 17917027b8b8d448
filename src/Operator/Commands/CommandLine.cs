using System.CommandLine;
using System.CommandLine.Help;
using GitOpsOperator.Operator.Commands.Completing;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Parses the command-line arguments, runs the command and returns its exit code.</summary>
internal static class CommandLine
{
    public static async Task<int> RunAsync(
        IReadOnlyList<string> arguments,
        ModuleFactory modules,
        InvocationConfiguration? invocation = null
    )
    {
        invocation ??= new();
        var root = RootCommandFactory.Create(modules);

        // A shell completion request contains an incomplete command line, so handle it before parsing.
        if (arguments is [Completion.Command, ..])
        {
            return await Completion.WriteAsync(root, [.. arguments.Skip(1)], invocation.Output, CancellationToken.None);
        }

        var parsed = root.Parse(arguments);
        if (UsageError.Find(parsed) is { } error)
        {
            await invocation.Error.WriteLineAsync(error);
            return (int)ExitCode.Error;
        }

        if (parsed.Action is not HelpAction || ProgramName.Current == ProgramName.Own)
        {
            return await parsed.InvokeAsync(invocation);
        }

        using var help = new StringWriter();
        var code = await parsed.InvokeAsync(new() { Output = help, Error = invocation.Error });
        await invocation.Output.WriteAsync(ProgramName.In(help.ToString(), ProgramName.Current));
        return code;
    }
}
