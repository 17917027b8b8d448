using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Describes an invalid command line in a one-line message.</summary>
internal static partial class UsageError
{
    /// <returns>The error message, or null if the command line is valid.</returns>
    public static string? Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var unknown = MisspeltOption(parsed) ?? (parsed.UnmatchedTokens is [var first, ..] ? first : null);
        if (parsed.Action is not ParseErrorAction && (unknown is null || parsed.Action != command.Action))
        {
            return null;
        }

        var name = command is RootCommand ? ProgramName.Current : $"{ProgramName.Current} {command.Name}";
        var message = unknown is not null
            ? Unknown(command, unknown)
            : string.Join("; ", parsed.Errors.Select(error => Blank().Replace(error.Message, " ").Trim())).TrimEnd('.');
        return $"{name}: {message}{(message.EndsWith('?') ? "" : ".")} See {name} --help";
    }

    /// <summary>
    /// Returns an unknown option that the parser treated as a positional argument. The check is skipped if the command line contains the
    /// <c>--</c> separator, because arguments after the separator may start with dashes.
    /// </summary>
    private static string? MisspeltOption(ParseResult parsed) =>
        parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens.Select(token => token.Value))
            .FirstOrDefault(token =>
                token.StartsWith("--", StringComparison.Ordinal) && parsed.Tokens.All(one => one.Type != TokenType.DoubleDash)
            );

    private static string Unknown(Command command, string token)
    {
        var isOption = token.StartsWith('-');
        var known = isOption
            ? command.Options.SelectMany(option => option.Aliases.Append(option.Name))
            : command.Subcommands.Where(one => !one.Hidden).Select(one => one.Name);
        var positional = command.Subcommands.Count > 0 ? "command" : "argument";
        var what = isOption ? "option" : positional;
        return $"unknown {what} '{token}'"
            + (NearestName.Find(token, [.. known]) is { Length: > 0 } nearest ? $". Did you mean {nearest}?" : "");
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blank();
}
