using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Cli;

internal static partial class UsageError
{
    /// <returns>The error message, or null if the command line is valid.</returns>
    public static string? Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var unknownToken = FindUnknownOption(parsed) ?? (parsed.UnmatchedTokens is [var first, ..] ? first : null);
        var wouldRunWithUnknownToken = unknownToken is not null && parsed.Action == command.Action;
        if (parsed.Action is not ParseErrorAction && !wouldRunWithUnknownToken)
        {
            return null;
        }

        var name = command is RootCommand ? ProgramName.Current : $"{ProgramName.Current} {command.Name}";
        var message = unknownToken is not null
            ? DescribeUnknownToken(command, unknownToken)
            : string.Join("; ", parsed.Errors.Select(error => WhitespaceRegex().Replace(error.Message, " ").Trim())).TrimEnd('.');
        return $"{name}: {message}{(message.EndsWith('?') ? "" : ".")} See {name} --help";
    }

    /// <summary>
    /// Returns an unknown option that the parser treated as a positional argument. The check is skipped if the command line contains the
    /// <c>--</c> separator, because arguments after the separator may start with dashes.
    /// </summary>
    private static string? FindUnknownOption(ParseResult parsed) =>
        parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens.Select(token => token.Value))
            .FirstOrDefault(token =>
                token.StartsWith("--", StringComparison.Ordinal) && parsed.Tokens.All(other => other.Type != TokenType.DoubleDash)
            );

    private static string DescribeUnknownToken(Command command, string token)
    {
        var isOption = token.StartsWith('-');
        var validNames = isOption
            ? command.Options.SelectMany(option => option.Aliases.Append(option.Name))
            : command.Subcommands.Where(subcommand => !subcommand.Hidden).Select(subcommand => subcommand.Name);
        var positionalKind = command.Subcommands.Count > 0 ? "command" : "argument";
        var tokenKind = isOption ? "option" : positionalKind;
        return $"unknown {tokenKind} '{token}'"
            + (NearestName.Find(token, [.. validNames]) is { Length: > 0 } nearest ? $". Did you mean {nearest}?" : "");
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhitespaceRegex();
}
