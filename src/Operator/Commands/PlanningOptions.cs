using System.CommandLine;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// The flags of <c>plan</c>, <c>diff</c> and <c>explain</c>, and the settings that follow from them: what a configuration file says holds,
/// the running operator is asked for the rest, and where none answers the command says what it assumes.
/// </summary>
internal sealed class PlanningOptions(ModuleFactory modules)
{
    private readonly ConfigurationOptions _configuration = new(modules);
    private readonly OperatorOptions _operator = new();

    public void AddTo(Command command)
    {
        _configuration.AddTo(command);
        _operator.AddPlaceTo(command);
    }

    /// <summary>Whether a configuration file is named, or stands where an operator has its own.</summary>
    public bool HasFile(ParseResult parsed) => _configuration.IsThere(parsed);

    /// <summary>The operator that the flags name, else that of the configuration file, else the one that deploy/ installs.</summary>
    /// <param name="id">The id of an operator in the usual namespace, for where nothing names one; null for <c>default</c>.</param>
    public OperatorShards Find(ParseResult parsed, string? id = null)
    {
        if (!HasFile(parsed))
        {
            return new(_operator.Find(parsed, id));
        }

        var configuration = _configuration.ReadOver(parsed, "", [], isWhole: false);
        return new(
            _operator.IsNamed(parsed)
                ? _operator.Find(parsed, id, configuration.Kubeconfig)
                : RunningOperator.FromConfiguration(configuration)
        );
    }

    /// <summary>
    /// The operators that look after clusters, each with those that are its own. A cluster that is not there yet is of the one that the
    /// flags or the configuration name, or of the usual one.
    /// </summary>
    public async Task<IReadOnlyList<(OperatorShards Operator, IReadOnlySet<ClusterKey> Clusters)>> FindAsync(
        ParseResult parsed,
        IReadOnlyCollection<ClusterKey> clusters,
        CancellationToken cancellationToken
    )
    {
        if (HasFile(parsed) || _operator.IsNamed(parsed))
        {
            return [(Find(parsed), clusters.ToHashSet())];
        }

        using var usual = _operator.Find(parsed);
        await ApiServerProbe.AskAsync(usual.Client, TimeProvider.System, cancellationToken);
        var owners = await ObjectOwners.FindAsync(usual.Client, OperatorOptions.Namespace, clusters, cancellationToken);
        var groups = clusters.GroupBy(cluster => owners.GetValueOrDefault(cluster)).ToList();
        if (groups.Count(group => group.Key is not null) == 1)
        {
            // New clusters beside those of one operator become its own, too.
            return [(Find(parsed, owners.Values.First()), clusters.ToHashSet())];
        }

        return groups.Count == 0
            ? [(Find(parsed), clusters.ToHashSet())]
            : [.. groups.Select(group => (Find(parsed, group.Key), (IReadOnlySet<ClusterKey>)group.ToHashSet()))];
    }

    /// <summary>Reads the settings to plan with. What the user should know of them is printed as an error.</summary>
    public async Task<OperatorConfiguration> ReadAsync(ParseResult parsed, OperatorShards running, CancellationToken cancellationToken)
    {
        // A name that cannot be one is an error, and no reason to assume anything.
        _ = running.Id;
        string missing;
        try
        {
            if (await running.ReadSettingsAsync(cancellationToken) is { } settings)
            {
                return await ReadOverAsync(parsed, settings, running);
            }

            missing = $"The operator {running.Name} does not say its settings, as it is older than this program";
        }
        catch (CommandException unanswered)
        {
            missing = unanswered.Message;
        }

        return await ReadAssumingAsync(parsed, running, missing);
    }

    private async Task<OperatorConfiguration> ReadOverAsync(ParseResult parsed, string settings, OperatorShards running)
    {
        var differing = new List<string>();
        var configuration = _configuration.ReadOver(parsed, settings, differing);
        if (differing.Count > 0)
        {
            await Console.Error.WriteLineAsync(
                $"{configuration.File} differs from the settings of the operator {running.Name} in {string.Join(", ", differing)}; "
                    + "the file holds"
            );
        }

        return configuration;
    }

    /// <summary>Reads the settings to check documents with, where no operator is to be asked.</summary>
    public OperatorConfiguration ReadWithoutOperator(ParseResult parsed) =>
        _configuration.ReadOver(parsed, AsYaml(FindAssumed(parsed)), differing: []);

    /// <param name="missing">Why the running operator does not say its settings.</param>
    private async Task<OperatorConfiguration> ReadAssumingAsync(ParseResult parsed, OperatorShards running, string missing)
    {
        var assumed = FindAssumed(parsed);
        if (assumed.Count > 0)
        {
            var options = assumed.SelectMany(section => section.Assumed.Select(option => $"{section.Section}.{option}: true"));
            await Console.Error.WriteLineAsync($"{missing.TrimEnd('.')}. Assumed instead: {string.Join(", ", options)}");
        }

        // Its objects bear the id.
        return _configuration.ReadOver(parsed, $"operatorId: \"{running.Id}\"\n{AsYaml(assumed)}", differing: []);
    }

    /// <summary>
    /// Returns the sections that neither a file nor an operator says anything of. An operator's own file, at its usual place, is complete.
    /// </summary>
    private List<DomainOptions> FindAssumed(ParseResult parsed)
    {
        if (HasFile(parsed) && !_configuration.IsNamed(parsed))
        {
            return [];
        }

        return
        [
            .. modules()
                .Select(module => module.Options)
                .OfType<DomainOptions>()
                .Where(section => !section.Assumed.IsEmpty && !_configuration.HasConfiguredSection(parsed, section.Section)),
        ];
    }

    private static string AsYaml(IEnumerable<DomainOptions> assumed) =>
        string.Concat(
            assumed.Select(section => $"{section.Section}: {{{string.Join(", ", section.Assumed.Select(option => $"{option}: true"))}}}\n")
        );
}
