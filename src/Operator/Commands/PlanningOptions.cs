using System.CommandLine;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Defines the shared flags of <c>plan</c>, <c>diff</c> and <c>explain</c>, and loads the settings for these commands. Settings in a
/// configuration file take precedence, and the running operator supplies the rest. If the operator does not respond, the command assumes
/// values for the missing settings and prints the assumed values.
/// </summary>
internal sealed class PlanningOptions(Command command, ModuleFactory modules)
{
    private readonly ConfigurationOptions _configuration = new(command, modules);
    private readonly OperatorOptions _operator = new(command);

    /// <summary>Returns whether a configuration file is specified or exists at the operator's default path.</summary>
    public bool HasFile(ParseResult parsed) => _configuration.IsThere(parsed);

    /// <summary>
    /// Returns a client for the operator to query. The flags take precedence over the configuration file. The default is the operator that
    /// <c>deploy/</c> installs.
    /// </summary>
    /// <param name="id">
    /// The operator ID to use if the user did not specify an operator. This operator must run in <c>gitops-operator-system</c>. Null means
    /// the ID <c>default</c>.
    /// </param>
    public OperatorShards Find(ParseResult parsed, string? id = null)
    {
        if (!HasFile(parsed))
        {
            return _operator.Find(parsed, id);
        }

        var configuration = _configuration.ReadOver(parsed, "", [], isWhole: false);
        return _operator.IsNamed(parsed)
            ? _operator.Find(parsed, id, configuration.Kubeconfig)
            : new(OperatorClient.FromConfiguration(configuration));
    }

    /// <summary>
    /// Groups clusters by the operator that manages them. A new cluster is assigned to the operator that the flags or the configuration
    /// file specify. If neither specifies an operator, the default operator is used.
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
        await ApiServerProbe.QueryAsync(usual.Named.Client, TimeProvider.System, cancellationToken);
        var owners = await ObjectOwners.FindAsync(usual.Named.Client, OperatorOptions.Namespace, clusters, cancellationToken);
        var groups = clusters.GroupBy(cluster => owners.GetValueOrDefault(cluster)).ToList();

        // If all existing clusters belong to one operator, assign the new clusters to that operator too.
        return groups.Count(group => group.Key is not null) <= 1
            ? [(Find(parsed, owners.Values.FirstOrDefault()), clusters.ToHashSet())]
            : [.. groups.Select(group => (Find(parsed, group.Key), (IReadOnlySet<ClusterKey>)group.ToHashSet()))];
    }

    /// <summary>
    /// Adds the results for the newest commit. Uses the running operator's results, unless a configuration file or a simulated failure
    /// requires the command to observe the clusters directly.
    /// </summary>
    public async Task AddNewestAsync(ParseResult parsed, CommandResult result, Loss? loss, CancellationToken cancellationToken)
    {
        using var running = Find(parsed);
        if (!HasFile(parsed) && loss is null)
        {
            await OperatorQueries.AddAsync(running, result, cancellationToken);
            return;
        }

        var configuration = await ReadAsync(parsed, running, cancellationToken);
        await using var session = await LiveClusterSession.BeginAsync(
            configuration,
            new(parsed.InvocationConfiguration),
            cancellationToken
        );
        await new LiveResults(session, result, loss).AddRepositoriesAsync(running, cancellationToken);
    }

    /// <summary>
    /// Reads the settings for planning. Prints a warning to standard error if the configuration file differs from the running operator's
    /// settings. Also prints a warning if the command must assume values for missing settings.
    /// </summary>
    public async Task<OperatorConfiguration> ReadAsync(ParseResult parsed, OperatorShards running, CancellationToken cancellationToken)
    {
        // Validate the operator's name first. Otherwise, an invalid name would look like an unresponsive operator, and the command would
        // continue with assumed settings.
        var (id, name) = (running.Named.Id, running.Named.Name);
        var terminal = new Terminal(parsed.InvocationConfiguration);
        string? settings = null;
        var missing = $"Cannot read the settings of operator {name}, because the operator is older than this CLI";
        try
        {
            // All shards have the same settings.
            settings = await (await running.FindAllAsync(cancellationToken))[0].ReadSettingsAsync(cancellationToken);
        }
        catch (CommandException unanswered)
        {
            missing = unanswered.Message.TrimEnd('.');
        }

        if (settings is null)
        {
            var assumed = FindAssumed(parsed);
            var options = assumed.SelectMany(section => section.Assumed.Select(option => $"{section.Section}.{option}: true"));
            terminal.Warn(assumed.Count == 0 ? null : $"{missing}. Assuming these settings: {string.Join(", ", options)}");

            // Include the operator ID, because the objects of managed clusters are labeled with that ID.
            return _configuration.ReadOver(parsed, $"operatorId: \"{id}\"\n{AsYaml(assumed)}", differing: []);
        }

        var differing = new List<string>();
        var configuration = _configuration.ReadOver(parsed, settings, differing);
        if (differing.Count > 0)
        {
            terminal.Warn(
                $"{configuration.File} and operator {name} have different values for {string.Join(", ", differing)}. "
                    + "The values in the file take precedence"
            );
        }

        return configuration;
    }

    /// <summary>Reads the settings for validating manifests without contacting the operator.</summary>
    public OperatorConfiguration ReadWithoutOperator(ParseResult parsed) =>
        _configuration.ReadOver(parsed, AsYaml(FindAssumed(parsed)), differing: []);

    /// <summary>
    /// Returns the workload sections, such as <c>prometheus</c>, that are missing from the configuration file and need assumed values. A
    /// file at the operator's default path is treated as complete.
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
