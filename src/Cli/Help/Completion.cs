using System.CommandLine.Completions;
using GitOpsOperator.Cli.Control;
using k8s.Exceptions;

namespace GitOpsOperator.Cli.Help;

/// <summary>
/// Implements <c>__complete WORD…</c>, which prints the completions for the last word. The last word may be empty. The shell runs this
/// command each time the user presses Tab.
/// </summary>
internal static class Completion
{
    public const string Command = "__complete";

    /// <summary>The timeout for fetching cluster names. It is short because the user is waiting at the prompt.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(2);

    public static async Task<IEnumerable<string>> ListCompletionsAsync(RootCommand root, IReadOnlyList<string> words)
    {
        var prefix = words.Count == 0 ? "" : words[^1];
        var candidates = await ListCandidatesAsync(root, [.. words.SkipLast(1)], prefix);
        return candidates.Where(candidate => candidate.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static async Task<IEnumerable<string>> ListCandidatesAsync(RootCommand root, string[] precedingWords, string prefix)
    {
        if (precedingWords is [var commandName, .. var arguments])
        {
            var command = root.Subcommands.FirstOrDefault(subcommand => subcommand.Name == commandName);
            return command is null ? [] : await CompleteArgumentAsync(command, arguments, prefix);
        }

        if (prefix.StartsWith('-'))
        {
            return ["--help", "--version"];
        }

        return root.Subcommands.Where(subcommand => !subcommand.Hidden).Select(subcommand => subcommand.Name);
    }

    private static async Task<IEnumerable<string>> CompleteArgumentAsync(Command command, string[] arguments, string prefix)
    {
        var (argumentIndex, optionAwaitingValue) = LocateNextWord(command, arguments);
        if (optionAwaitingValue is not null)
        {
            return ListValues(optionAwaitingValue);
        }

        if (prefix.StartsWith('-'))
        {
            return command.Options.Where(option => !option.Hidden).Select(option => option.Name).Append("--help");
        }

        var variadicArgument = command.Arguments.LastOrDefault(argument => argument.Arity.MaximumNumberOfValues > 1);
        var currentArgument = command.Arguments.ElementAtOrDefault(argumentIndex) ?? variadicArgument;
        return currentArgument switch
        {
            null => [],
            { Name: ClusterArgument.Name } => await QueryTargetNamesAsync(arguments, includeRepositories: false),
            { Name: ReconcileCommand.Target } => await QueryTargetNamesAsync(arguments, includeRepositories: true),
            _ => ListValues(currentArgument),
        };
    }

    private static (int ArgumentIndex, Option? OptionAwaitingValue) LocateNextWord(Command command, string[] precedingWords)
    {
        var argumentIndex = 0;
        Option? optionAwaitingValue = null;
        foreach (var word in precedingWords)
        {
            var isOptionValue = optionAwaitingValue is not null;
            if (isOptionValue)
            {
                optionAwaitingValue = null;
                continue;
            }

            optionAwaitingValue = command.Options.FirstOrDefault(option => TakesValue(option) && IsNamed(option, word));
            if (!word.StartsWith('-'))
            {
                argumentIndex++;
            }
        }

        return (argumentIndex, optionAwaitingValue);
    }

    private static bool TakesValue(Option option) => option.Arity.MaximumNumberOfValues > 0 && option.ValueType != typeof(bool);

    private static bool IsNamed(Option option, string word) => option.Name == word || option.Aliases.Contains(word);

    private static IEnumerable<string> ListValues(Symbol symbol) =>
        symbol.GetCompletions(CompletionContext.Empty).Select(completion => completion.Label);

    /// <summary>
    /// Returns the cluster and repository names from all shards of the running operator. Returns an empty list on an error or timeout,
    /// because shell completion cannot display errors.
    /// </summary>
    private static async Task<IEnumerable<string>> QueryTargetNamesAsync(string[] arguments, bool includeRepositories)
    {
        var command = new Command("operator") { TreatUnmatchedTokensAsErrors = false };
        var options = new OperatorConnectionOptions(command);
        using var deadline = new CancellationTokenSource(ResponseTimeout);
        try
        {
            using var shards = options.CreateOperatorShards(command.Parse(arguments));
            var status = await shards.ReadStatusAsync(deadline.Token);
            var repositoryNames = includeRepositories ? (status.Repositories ?? []).Select(repository => repository.Name) : [];
            return repositoryNames.Concat((status.Clusters ?? []).Select(cluster => cluster.Cluster)).OfType<string>();
        }
        catch (Exception exception)
            when (exception is CommandException or KubeConfigException or IOException or HttpRequestException or OperationCanceledException)
        {
            return [];
        }
    }
}
