using System.CommandLine;
using GitOpsOperator.Cli.Help;

namespace GitOpsOperator.Cli.Tests.Help;

/// <summary>The main help is a short list of commands. Details and examples appear in each command's own help.</summary>
public sealed class HelpTextTests
{
    public static TheoryData<string> Names => [.. CliReference.Commands.Select(command => command.Name)];

    [Fact]
    public async Task Main_help_lists_each_command_on_one_line_under_its_group()
    {
        var help = await HelpAsync("--help");

        var lines = help.Split('\n');
        Assert.InRange(lines.Length, 1, 50);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        foreach (var command in CliReference.Commands)
        {
            Assert.Single(lines, line => line.StartsWith($"  {command.Name} ", StringComparison.Ordinal));
        }

        Assert.Matches(@"\nInspect and troubleshoot clusters:\n  status +Show the status of clusters\n  explain ", help);
        Assert.DoesNotContain("prove-snapshot", help, StringComparison.Ordinal);
    }

    [Fact]
    public void Catalog_has_exactly_one_entry_for_each_visible_command() =>
        Assert.Equal(
            CliReference.Commands.Select(command => command.Name).Order(StringComparer.Ordinal),
            CommandCatalog.Entries.Select(entry => entry.Name).Order(StringComparer.Ordinal)
        );

    [Fact]
    public void Command_without_a_catalog_entry_is_listed_with_the_first_line_of_its_description()
    {
        var root = new RootCommand("Test.") { new Command("defrag", "Defragment a cluster.\n\nDetails.") };

        Assert.StartsWith(
            "Test.\n\nOther commands:\n  defrag  Defragment a cluster.\n\nUsage:",
            HelpText.FormatRoot(root),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Command_help_ends_with_an_example_that_is_a_valid_command_line(string name)
    {
        var example = CommandCatalog.Find(name)!.Example;
        string[] arguments = [.. example.Split(' ').Skip(1).TakeWhile(word => word != ">")];

        var parsed = RootCommandFactory.Create(Modules.Create).Parse(arguments);

        Assert.Null(UsageError.Find(parsed));
        Assert.Equal(name, parsed.CommandResult.Command.Name);
        Assert.EndsWith($"\n\nExample:\n  {example}\n", await HelpAsync(name, "--help"), StringComparison.Ordinal);
    }

    [Fact]
    public void Reference_page_contains_every_example()
    {
        var page = CliReference.Write();

        Assert.All(CommandCatalog.Entries, entry => Assert.Contains($"```sh\n{entry.Example}\n```", page, StringComparison.Ordinal));
    }

    private static async Task<string> HelpAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        Assert.Equal(0, await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output }));
        return output.ToString();
    }
}
