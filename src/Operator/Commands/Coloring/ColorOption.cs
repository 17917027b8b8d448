using System.CommandLine;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>The <c>--color</c> option for commands that display a status.</summary>
internal static class ColorOption
{
    /// <summary>Adds the option and makes the command's terminal use it.</summary>
    public static void AddTo(OperatorCommand command)
    {
        var option = new Option<string>("--color")
        {
            Description = "When to use color: always, never or auto. With auto, terminal output is colored unless NO_COLOR is set",
            DefaultValueFactory = _ => "auto",
        };
        option.AcceptOnlyFromAmong("always", "never", "auto");
        command.Options.Add(option);
        command.OpenTerminal = parsed => new(parsed.InvocationConfiguration) { Colors = new(IsEnabled(parsed.GetRequiredValue(option))) };
    }

    /// <summary>
    /// Returns whether <c>--color auto</c> enables colors. The terminal must support colors, and the <c>NO_COLOR</c> variable must be empty
    /// or unset (https://no-color.org).
    /// </summary>
    /// <param name="variable">Returns the value of an environment variable.</param>
    public static bool AreWanted(bool isTerminal, Func<string, string?> variable) =>
        isTerminal && string.IsNullOrEmpty(variable("NO_COLOR")) && variable("TERM") != "dumb";

    private static bool IsEnabled(string when) =>
        when == "auto" ? AreWanted(!Console.IsOutputRedirected, Environment.GetEnvironmentVariable) : when == "always";
}
