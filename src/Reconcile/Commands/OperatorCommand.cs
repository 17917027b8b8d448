using System.CommandLine;
using System.Diagnostics;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;
using k8s.Exceptions;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>A CLI command that declares its exit codes and lists them in its help text.</summary>
#pragma warning disable CA1010 // The base class implements IEnumerable only to support collection initializers.
public sealed class OperatorCommand : Command
#pragma warning restore CA1010
{
    /// <param name="exits">A short description of each exit code. <see cref="ExitCode.Error"/> is added automatically.</param>
    public OperatorCommand(string name, string description, params IEnumerable<KeyValuePair<ExitCode, string>> exits)
        : base(name)
    {
        Text = description;
        Exits = ImmutableSortedDictionary.CreateRange(exits).Add(ExitCode.Error, "an error occurred");
        Description = $"{description}\n\nExit codes:\n{string.Join('\n', Exits.Select(exit => $"  {(int)exit.Key}: {exit.Value}"))}";
    }

    /// <summary>The command's description, without the list of exit codes.</summary>
    public string Text { get; }

    public ImmutableSortedDictionary<ExitCode, string> Exits { get; }

    public static KeyValuePair<ExitCode, string> DescribeExit(ExitCode exitCode, string meaning) => new(exitCode, meaning);

    /// <summary>Creates the terminal for one run of the command. By default, the terminal has no colors.</summary>
    public Func<ParseResult, Terminal> OpenTerminal { get; set; } = parseResult => new(parseResult.InvocationConfiguration);

    public void SetAction(Func<ParseResult, CancellationToken, Task<ExitCode>> run) =>
        SetAction((parseResult, _, cancellationToken) => run(parseResult, cancellationToken));

    public void SetAction(Func<ParseResult, Terminal, CancellationToken, Task<ExitCode>> run) =>
        base.SetAction(
            async (parseResult, cancellationToken) =>
            {
                var terminal = OpenTerminal(parseResult);
                var exitCode = await RunAndReportErrorsAsync(
                    () => run(parseResult, terminal, cancellationToken),
                    terminal,
                    cancellationToken
                );
                Debug.Assert(Exits.ContainsKey(exitCode), $"{Name} exited with {exitCode}, which is not listed in its help text");
                return (int)exitCode;
            }
        );

    /// <summary>
    /// Runs the command. If the command fails with an error that the user can fix, prints only the error message. For any other error,
    /// prints the stack trace.
    /// </summary>
    private static async Task<ExitCode> RunAndReportErrorsAsync(
        Func<Task<ExitCode>> run,
        Terminal terminal,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await run();
        }
        catch (Exception error)
            when (error is CommandException or KubeConfigException or HttpRequestException or IOException or UnauthorizedAccessException)
        {
            terminal.WarnText(error.Message);
        }
        catch (HttpOperationException error)
        {
            terminal.Warn(RefusedWrite.DescribeForCommand(error));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The user interrupted the command, so no message is needed.
        }
        catch (OperationCanceledException error)
        {
            // HttpClient reports a timeout as a cancellation.
            terminal.WarnText($"A request timed out. Check the connection to the API server. {error.InnerException?.Message}".TrimEnd());
        }
#pragma warning disable CA1031 // An unhandled exception would terminate the program with a misleading exit code.
        catch (Exception error)
#pragma warning restore CA1031
        {
            terminal.WarnText($"Unexpected error: {error}");
        }

        return ExitCode.Error;
    }
}
