using System.Text;

namespace GitOpsOperator.Cli.Help;

/// <summary>
/// Formats the output of <c>--help</c>. System.CommandLine's own layout cannot be customized, and it would print the full description of
/// every command in the main help.
/// </summary>
internal static class HelpText
{
    private const string Footer = """
        Usage:
          gitops-operator [command] [options]

        Options:
          -?, -h, --help  Show help and usage information
          --version       Show version information

        Run "gitops-operator COMMAND --help" for details and an example.
        """;

    public static string FormatRoot(Command root)
    {
        var visibleCommands = root.Subcommands.Where(command => !command.Hidden).ToList();
        var catalogEntries = CommandCatalog.Entries.Where(entry => visibleCommands.Exists(command => command.Name == entry.Name));
        var fallbackEntries = visibleCommands.Where(command => CommandCatalog.Find(command.Name) is null).Select(CreateFallbackEntry);
        var nameWidth = visibleCommands.Max(command => command.Name.Length);
        var text = new StringBuilder($"{root.Description}\n\n");
        foreach (var section in catalogEntries.Concat(fallbackEntries).GroupBy(entry => entry.Group))
        {
            text.Append($"{section.Key}:\n");
            foreach (var entry in section)
            {
                text.Append($"  {entry.Name.PadRight(nameWidth)}  {entry.Summary}\n");
            }

            text.Append('\n');
        }

        return text.Append(Footer).Append('\n').ToString();
    }

    public static string AppendExample(string help, Command command) =>
        CommandCatalog.Find(command.Name) is { } entry ? $"{help.TrimEnd()}\n\nExample:\n  {entry.Example}\n" : help;

    private static CatalogEntry CreateFallbackEntry(Command command) =>
        new(CommandCatalog.Other, command.Name, (command.Description ?? "").Split('\n')[0], Example: "");
}
