using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Cli.Parsing;

internal static partial class UsageError
{
    /// <returns>The error message, or null if the command line is valid.</returns>
    public static string? Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var firstUnmatchedToken = parsed.UnmatchedTokens.Count > 0 ? parsed.UnmatchedTokens[0] : null;
        var unknownToken = FindUnknownOption(parsed) ?? firstUnmatchedToken;
        var wouldRunWithUnknownToken = unknownToken is not null && parsed.Action == command.Action;
        if (parsed.Action is not ParseErrorAction && !wouldRunWithUnknownToken)
        {
            return null;
        }

        var commandName = command is RootCommand ? ProgramName.Current : $"{ProgramName.Current} {command.Name}";
        var message = unknownToken is null ? JoinParseErrors(parsed) : DescribeUnknownToken(command, unknownToken);
        var sentence = message.EndsWith('?') ? message : $"{message}.";
        return $"{commandName}: {sentence} See {commandName} --help";
    }

    private static string JoinParseErrors(ParseResult parsed)
    {
        var singleLineMessages = parsed.Errors.Select(error => WhitespaceRegex().Replace(error.Message, " ").Trim());
        return string.Join("; ", singleLineMessages).TrimEnd('.');
    }

    /// <summary>
    /// Returns an unknown option that the parser treated as a positional argument. The check is skipped if the command line contains the
    /// <c>--</c> separator, because arguments after the separator may start with dashes.
    /// </summary>
    private static string? FindUnknownOption(ParseResult parsed)
    {
        if (parsed.Tokens.Any(token => token.Type == TokenType.DoubleDash))
        {
            return null;
        }

        var positionalTokens = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        return positionalTokens.FirstOrDefault(token => token.Value.StartsWith("--", StringComparison.Ordinal))?.Value;
    }

    private static string DescribeUnknownToken(Command command, string token)
    {
        var isOption = token.StartsWith('-');
        var validNames = isOption
            ? command.Options.SelectMany(option => option.Aliases.Append(option.Name))
            : command.Subcommands.Where(subcommand => !subcommand.Hidden).Select(subcommand => subcommand.Name);
        var positionalKind = command.Subcommands.Count > 0 ? "command" : "argument";
        var tokenKind = isOption ? "option" : positionalKind;
        var nearestName = NearestName.Find(token, [.. validNames]);
        var suggestion = string.IsNullOrEmpty(nearestName) ? "" : $". Did you mean {nearestName}?";
        return $"unknown {tokenKind} '{token}'{suggestion}";
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex WhitespaceRegex();
}
