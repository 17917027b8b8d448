using System.Text.RegularExpressions;

namespace GitOpsOperator.Cli.Parsing;

/// <summary>
/// Detects whether the program was started under its own name or as a kubectl plugin. kubectl runs plugins from executables named
/// <c>kubectl-NAME</c>.
/// </summary>
internal static partial class ProgramName
{
    public const string Default = "gitops-operator";

    private const string PluginFile = "kubectl-gitops";
    private const string Plugin = "kubectl gitops";

    /// <summary>The name under which the program was started, such as the name of a symbolic link.</summary>
    public static string Current { get; } = RootCommand.ExecutableName == PluginFile ? Plugin : Default;

    public static string ReplaceIn(string text, string name) => name == Default ? text : ProgramNameRegex().Replace(text, name);

    /// <summary>Matches the program's name, except where it is part of a path, an image reference or a longer name.</summary>
    [GeneratedRegex(@"(?<![\w/.-])gitops-operator(?=[ \n]|$)")]
    private static partial Regex ProgramNameRegex();
}
