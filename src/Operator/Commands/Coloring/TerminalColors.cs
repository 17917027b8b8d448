namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>Wraps text in ANSI color codes if colors are enabled.</summary>
internal sealed class TerminalColors(bool isEnabled)
{
    public static readonly TerminalColors Disabled = new(isEnabled: false);

    /// <summary>
    /// Returns whether <c>--color auto</c> enables colors. The terminal must support colors, and the <c>NO_COLOR</c> variable must be empty
    /// or unset (https://no-color.org).
    /// </summary>
    /// <param name="variable">Returns the value of an environment variable.</param>
    public static bool AreWanted(bool isTerminal, Func<string, string?> variable) =>
        isTerminal && string.IsNullOrEmpty(variable("NO_COLOR")) && variable("TERM") != "dumb";

    public string Write(string text, TextColor color) =>
        !isEnabled || color == TextColor.None || text.Length == 0
            ? text
            : $"\u001b[{color switch
            {
                TextColor.Green => 32,
                TextColor.Yellow => 33,
                _ => 31,
            }}m{text}\u001b[0m";
}
