using System.CommandLine;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>The <c>--color</c> option for commands that display a status.</summary>
internal sealed class ColorOption : Option<string>
{
    private const string Always = "always";
    private const string Never = "never";
    private const string Auto = "auto";

    public ColorOption()
        : base("--color")
    {
        Description = "When to use color: always, never or auto. With auto, terminal output is colored unless NO_COLOR is set";
        DefaultValueFactory = _ => Auto;
        this.AcceptOnlyFromAmong(Always, Never, Auto);
    }

    public TerminalColors Read(ParseResult parsed) =>
        new(
            parsed.GetRequiredValue(this) switch
            {
                Always => true,
                Never => false,
                _ => TerminalColors.AreWanted(!Console.IsOutputRedirected, Environment.GetEnvironmentVariable),
            }
        );
}
