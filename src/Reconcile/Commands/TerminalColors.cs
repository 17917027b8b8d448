namespace GitOpsOperator.Reconcile.Commands;

/// <summary>The color of text on a terminal. A color only reinforces the text and must not be the only source of information.</summary>
public enum TextColor
{
    /// <summary>The terminal's default color.</summary>
    None = 0,

    /// <summary>Indicates a problem that requires action.</summary>
    Red = 31,

    /// <summary>Indicates success or a healthy state.</summary>
    Green = 32,

    /// <summary>Indicates work in progress or a warning.</summary>
    Yellow = 33,
}

/// <summary>Wraps text in ANSI color codes if colors are enabled. The value of each <see cref="TextColor"/> is its ANSI code.</summary>
public sealed class TerminalColors(bool isEnabled)
{
    public static TerminalColors Disabled { get; } = new(isEnabled: false);

    public bool IsEnabled => isEnabled;

    public string Colorize(string text, TextColor color) =>
        !isEnabled || color == TextColor.None || text.Length == 0 ? text : $"\e[{color:D}m{text}\e[0m";
}
