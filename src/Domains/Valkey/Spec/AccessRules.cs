using System.Diagnostics.CodeAnalysis;
using System.IO.Enumeration;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>Converts a user's ACL rules to the form that <c>ACL LIST</c> returns, so that another spelling is not drift.</summary>
internal static partial class AccessRules
{
    /// <summary>Read-only commands in <c>@admin</c>. <c>CONFIG GET</c> is absent, because it reveals the internal password.</summary>
    private static readonly string[] Diagnostics =
    [
        "role",
        "lastsave",
        "client|list",
        "slowlog|get",
        "slowlog|len",
        "commandlog|get",
        "commandlog|len",
        "latency|latest",
        "latency|history",
        "latency|histogram",
        "latency|doctor",
    ];

    private static readonly string[] Paragraphs = CommentRegex()
        .Replace(ManifestTemplate.ReadResource(typeof(AccessRules), "valkey-commands.txt"), "")
        .Split("\n\n");

    public static string[] OrdinaryNames { get; } = [.. SplitWords(Paragraphs[0].Replace(';', ' ')).Append("@all").Distinct()];

    public static string[] AdminNames { get; } = [.. SplitWords(Paragraphs[1].Replace(';', ' ')).Except(OrdinaryNames)];

    /// <summary>Omits a command that has subcommands, because their categories differ.</summary>
    public static ILookup<string, string> CategoriesByCommand { get; } =
        (
            from words in string.Concat(Paragraphs).Split(';').Select(SplitWords)
            from command in words.Where(word => word[0] != '@' && !OrdinaryNames.Contains($"{word}|help"))
            from category in words.Where(word => word[0] == '@')
            select (command, category)
        ).ToLookup(pair => pair.command, pair => pair.category);

    /// <summary>Returns the first error with its fix, or null if the rules are valid.</summary>
    public static string? FindError(string rules)
    {
        var words = ListWords(rules);
        if (words.Select(FindWordError).FirstOrDefault(error => error is not null) is { } wordError)
        {
            return wordError;
        }

        var keyPatterns = words.Where(IsKeyRule).Select(GetPattern).ToList();
        if (keyPatterns.Distinct().Count() < keyPatterns.Count)
        {
            return "a key pattern appears twice. Use ~PATTERN once to permit both reads and writes";
        }

        return words.Exists(word => word[0] == '+') ? null : "the rules permit no command. Add a category, such as +@read";
    }

    public static bool HasPatterns(string rules) => ListWords(rules).Exists(PatternRegex().IsMatch);

    /// <summary>Also withdraws the administrative commands, with which an application could change roles or read passwords.</summary>
    /// <param name="keyspaceEvents">The value of <c>notify-keyspace-events</c>.</param>
    public static string Normalize(string rules, string keyspaceEvents = "")
    {
        var words = ListWords(rules);
        var commandRules = words.FindAll(word => word[0] is '+' or '-');

        // The grants are repeated, because the server forgets a name that precedes +@all.
        commandRules.AddRange(ListPermittedBypasses(words, keyspaceEvents).Select(name => IsNamed(words, name) ? $"+{name}" : $"-{name}"));
        var diagnosticRules = Diagnostics
            .Where(name => FindDecidingRule(commandRules, name, ["@admin", "@dangerous"])[0] == '+')
            .Select(name => $"+{name}");
        List<string> keyRules = words.Contains("~*") ? ["~*"] : words.FindAll(IsKeyRule);
        List<string> channelRules = words.Contains("&*") ? ["&*"] : ["resetchannels", .. words.Where(word => word[0] == '&').Distinct()];
        return string.Join(' ', [.. keyRules, .. channelRules, .. RemoveOverriddenRules([.. commandRules, "-@admin", .. diagnosticRules])]);
    }

    /// <summary>Lists the commands that only a category permits, and that reach beyond the user's key patterns.</summary>
    public static IEnumerable<string> ListUnnamedBypasses(string rules, string keyspaceEvents)
    {
        var words = ListWords(rules);
        return ListPermittedBypasses(words, keyspaceEvents).Where(name => !IsNamed(words, name));
    }

    private static IEnumerable<string> ListPermittedBypasses(List<string> words, string keyspaceEvents) =>
        PatternBypasses.List(words, keyspaceEvents).Where(name => FindDecidingRule(words, name, CategoriesByCommand[name])[0] == '+');

    private static bool IsNamed(List<string> words, string command) =>
        FindDecidingRule(words.FindAll(word => word is not [_, '@', ..]), command, categories: [])[0] == '+';

    /// <summary>Returns the patterns and commands that only the old rules permit. Both rules must be normalized.</summary>
    /// <returns>
    /// A loss is incidental if the new rules permit further commands, and withdraw only those in <c>@dangerous</c> that came with another
    /// category, as <c>KEYS</c> comes with <c>@read</c>.
    /// </returns>
    public static (string[] Names, bool IsIncidental) FindLoss(string oldRules, string newRules, string oldKeyspaceEvents = "")
    {
        var (oldWords, newWords) = (ListWords(oldRules), ListWords(newRules));
        var (oldGrants, newGrants) = (MapCommandsToGrants(oldWords), MapCommandsToGrants(newWords));
        var patterns = oldWords.Where(word => word[0] is not ('+' or '-') && !newWords.Exists(newWord => IsWider(newWord, word)));

        // A record from an earlier release still permits the bypasses. Reporting their loss would hold an unchanged, reviewed manifest.
        var bypasses = ListUnnamedBypasses(oldRules, oldKeyspaceEvents);
        string[] names = [.. patterns, .. oldGrants.Keys.Except(newGrants.Keys).Except(bypasses).Order(StringComparer.Ordinal)];
        bool IsIncidental(string name) =>
            CategoriesByCommand[name].Contains("@dangerous") && oldGrants[name] is ['+', '@', ..] and not ("+@all" or "+@dangerous");

        return (names, newWords.Contains("-@dangerous") && newGrants.Keys.Except(oldGrants.Keys).Any() && names.All(IsIncidental));
    }

    private static Dictionary<string, string> MapCommandsToGrants(List<string> words) =>
        CategoriesByCommand
            .Select(command => (command.Key, Rule: FindDecidingRule(words, command.Key, categories: command)))
            .Where(command => command.Rule[0] == '+')
            .ToDictionary();

    /// <summary>PSUBSCRIBE needs a channel pattern literally, so only <c>&amp;*</c> covers another pattern.</summary>
    public static bool IsWider(string newGrant, string oldGrant) =>
        (newGrant[0], oldGrant[0]) switch
        {
            _ when newGrant == oldGrant => true,
            ('&', '&') => newGrant == "&*" || (!oldGrant.AsSpan().ContainsAny("*?[") && Covers(newGrant, oldGrant)),
            ('~', '~' or '%') => Covers(GetPattern(newGrant), GetPattern(oldGrant)),
            ('%', '%') => Covers(newGrant, oldGrant),
            _ => false,
        };

    private static bool Covers(string pattern, string otherPattern) =>
        pattern == otherPattern
        || (pattern is [.. var prefix, '*'] && !prefix.Contains('[') && otherPattern.StartsWith(prefix, StringComparison.Ordinal))
        || (
            !$"{pattern}{otherPattern}".AsSpan().ContainsAny("?[")
            && FileSystemName.MatchesSimpleExpression(pattern, otherPattern, ignoreCase: false)
        );

    private static string? FindWordError(string word)
    {
        if (word[0] is not ('+' or '-'))
        {
            // The word may be a password, so the message does not quote it.
            return PatternRegex().IsMatch(word)
                ? null
                : "invalid rule. Use ~KEYS, %R~KEYS, %W~KEYS, &CHANNELS, +COMMAND, -COMMAND, +@CATEGORY or -@CATEGORY, without quotes, "
                    + "backslashes or parentheses. Store the password in a Secret";
        }

        return FindCommandError(name: word[1..], isDenial: word[0] == '-');
    }

    private static string? FindCommandError(string name, bool isDenial)
    {
        if (AdminNames.Contains(name))
        {
            var isPermitted = isDenial || Diagnostics.Contains(name);
            return isPermitted
                ? null
                : $"cannot permit {name}, because only the operator may administer the servers. "
                    + $"Remove it, or name some of these commands: {string.Join(", ", Diagnostics)}";
        }

        if (OrdinaryNames.Contains(name))
        {
            return null;
        }

        var fix = NearestName.Find(name, [.. OrdinaryNames, .. AdminNames]) is { } nearest
            ? $"Did you mean \"{nearest}\"?"
            : "Use a name from ACL CAT or COMMAND LIST";
        return $"unknown command or category {DisplayText.Quote(name)}. {fix}";
    }

    /// <summary>The last matching rule decides.</summary>
    private static string FindDecidingRule(List<string> words, string command, IEnumerable<string> categories)
    {
        string[] matchingNames = [command, command.Split('|')[0], "@all", .. categories];
        return words.FindLast(word => word[0] is '+' or '-' && matchingNames.Contains(word[1..])) ?? "-@all";
    }

    /// <summary>The server forgets a rule when a later one names the same command, its parent command or <c>@all</c>.</summary>
    private static List<string> RemoveOverriddenRules(string[] commandRules)
    {
        List<string> effectiveRules = ["-@all"];
        foreach (var rule in commandRules)
        {
            effectiveRules.RemoveAll(earlierRule => OverridesRule(rule, earlierRule));
            effectiveRules.Add(rule);
        }

        return effectiveRules;
    }

    private static bool OverridesRule(string laterRule, string earlierRule)
    {
        var (laterCommand, earlierCommand) = (laterRule[1..], earlierRule[1..]);
        var earlierParentCommand = earlierCommand.Split('|')[0];
        return laterCommand == "@all" || laterCommand == earlierCommand || laterCommand == earlierParentCommand;
    }

    /// <summary>Ignores the flags that a line copied from <c>ACL LIST</c> contains.</summary>
    private static List<string> ListWords(string rules) =>
        [.. SplitWords(rules).Where(word => word is not ("on" or "resetchannels" or "sanitize-payload" or "alldbs")).Select(ResolveAlias)];

    [SuppressMessage("Globalization", "CA1308:Normalize strings to uppercase", Justification = "The server reports lowercase names.")]
    private static string ResolveAlias(string word) =>
        word switch
        {
            "allkeys" => "~*",
            "allchannels" => "&*",
            "allcommands" => "+@all",
            "nocommands" => "-@all",
            ['%', 'R', 'W', '~', ..] => word[3..],
            ['+' or '-', ..] => word.ToLowerInvariant(),
            _ => word,
        };

    private static bool IsKeyRule(string word) => word[0] is '~' or '%';

    private static string GetPattern(string keyRule) => keyRule.Split('~', 2)[1];

    private static string[] SplitWords(string text) => text.Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A member stores the rules in its configuration file, where quotes and backslashes have a meaning.</summary>
    [GeneratedRegex("""\A(?:(?:%[RW])?~|&)[!-~-["'\\()]]+\z""")]
    private static partial Regex PatternRegex();

    [GeneratedRegex("#.*\n")]
    private static partial Regex CommentRegex();
}
