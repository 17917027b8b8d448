using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Cli.Planning;

/// <summary>
/// Defines the shared flags of <c>plan</c>, <c>diff</c> and <c>explain</c>, and loads the settings for these commands. Settings in a
/// configuration file take precedence, and the running operator supplies the rest. If the operator does not respond, the command assumes
/// values for the missing settings and prints the assumed values.
/// </summary>
internal sealed class PlanningOptions(Command command, ModuleFactory modules)
{
    private readonly ConfigurationOptions _configurationOptions = new(command, modules);
    private readonly OperatorConnectionOptions _connectionOptions = new(command);

    public bool HasConfigurationFile(ParseResult parsed) => _configurationOptions.HasFile(parsed);

    /// <summary>
    /// Returns a client for the operator to query. The flags take precedence over the configuration file. The default is the operator that
    /// <c>deploy/</c> installs.
    /// </summary>
    /// <param name="operatorId">
    /// The operator ID to use if the user did not specify an operator. This operator must run in <c>gitops-operator-system</c>. Null means
    /// the ID <c>default</c>.
    /// </param>
    public OperatorShards CreateOperatorShards(ParseResult parsed, string? operatorId = null)
    {
        if (!HasConfigurationFile(parsed))
        {
            return _connectionOptions.CreateOperatorShards(parsed, operatorId);
        }

        var configuration = _configurationOptions.ReadWithFallback(parsed, fallbackYaml: "", differingKeys: [], requireComplete: false);
        return _connectionOptions.IsOperatorSpecified(parsed)
            ? _connectionOptions.CreateOperatorShards(parsed, operatorId, configuration.Kubeconfig)
            : new(OperatorClient.FromConfiguration(configuration));
    }

    /// <summary>
    /// Groups clusters by the operator that manages them. A new cluster is assigned to the operator that the flags or the configuration
    /// file specify. If neither specifies an operator, the default operator is used.
    /// </summary>
    public async Task<IReadOnlyList<OperatorClusters>> GroupByOperatorAsync(
        ParseResult parsed,
        IReadOnlyCollection<ClusterKey> clusters,
        CancellationToken cancellationToken
    )
    {
        if (HasConfigurationFile(parsed) || _connectionOptions.IsOperatorSpecified(parsed))
        {
            return [new(CreateOperatorShards(parsed), clusters.ToHashSet())];
        }

        using var defaultOperator = _connectionOptions.CreateOperatorShards(parsed);
        var kubernetes = defaultOperator.SharedClient.KubernetesClient;
        await ApiServerProbe.GetVersionAsync(kubernetes, TimeProvider.System, cancellationToken);
        var operatorIdsByCluster = await ObjectOwners.FindOperatorIdsAsync(
            kubernetes,
            OperatorConnectionOptions.Namespace,
            clusters,
            cancellationToken
        );
        var clustersByOperatorId = clusters.GroupBy(cluster => operatorIdsByCluster.GetValueOrDefault(cluster)).ToList();

        // If all existing clusters belong to one operator, assign the new clusters to that operator too.
        var operatorCount = clustersByOperatorId.Count(group => group.Key is not null);
        if (operatorCount <= 1)
        {
            return [new(CreateOperatorShards(parsed, operatorIdsByCluster.Values.FirstOrDefault()), clusters.ToHashSet())];
        }

        return [.. clustersByOperatorId.Select(group => new OperatorClusters(CreateOperatorShards(parsed, group.Key), group.ToHashSet()))];
    }

    /// <summary>
    /// Adds the results for the newest commit. Uses the running operator's results, unless a configuration file or a simulated failure
    /// requires the command to observe the clusters directly.
    /// </summary>
    public async Task AddLatestResultsAsync(ParseResult parsed, CommandResult result, Loss? loss, CancellationToken cancellationToken)
    {
        using var shards = CreateOperatorShards(parsed);
        if (!HasConfigurationFile(parsed) && loss is null)
        {
            await OperatorQueries.PollGitAndAddResultsAsync(shards, result, cancellationToken);
            return;
        }

        var configuration = await ReadConfigurationAsync(parsed, shards, cancellationToken);
        await using var session = await LiveClusterSession.BeginAsync(
            configuration,
            new(parsed.InvocationConfiguration),
            cancellationToken
        );
        await new LiveResults(session, result, loss).AddResultsForNewestCommitsAsync(shards, cancellationToken);
    }

    public async Task<OperatorConfiguration> ReadConfigurationAsync(
        ParseResult parsed,
        OperatorShards shards,
        CancellationToken cancellationToken
    )
    {
        // Validate the operator's name first. Otherwise, an invalid name would look like an unresponsive operator, and the command would
        // continue with assumed settings.
        var operatorId = shards.SharedClient.Id;
        var operatorName = shards.SharedClient.Name;
        var terminal = new Terminal(parsed.InvocationConfiguration);
        OperatorConfiguration WarnAndAssumeSettings(string failureReason)
        {
            var sections = FindAssumedSections(parsed);
            if (sections.Count > 0)
            {
                terminal.Warn($"{failureReason}. Assuming these settings: {string.Join(", ", sections.SelectMany(ListAssumedSettings))}");
            }

            // The objects of managed clusters are labeled with the operator's ID, and its ConfigMaps are beside its Lease.
            var lease = shards.SharedClient.Lease;
            var wasLeaseFound = lease.LastRenewalSuffix.Length > 0;
            var election = wasLeaseFound ? $"leaderElection: {{namespace: \"{lease.Namespace}\"}}\n" : "";
            var assumedYaml = $"operatorId: \"{operatorId}\"\n{election}{ToYaml(sections)}";
            return _configurationOptions.ReadWithFallback(parsed, assumedYaml, differingKeys: []);
        }

        string settingsYaml;
        try
        {
            // All shards have the same settings.
            var shardClients = await shards.ListShardsAsync(cancellationToken);
            settingsYaml = await shardClients[0].ReadSettingsAsync(cancellationToken);
        }
        catch (CommandException exception)
        {
            return WarnAndAssumeSettings(exception.Message.TrimEnd('.'));
        }

        var differingKeys = new List<string>();
        var configuration = _configurationOptions.ReadWithFallback(parsed, settingsYaml, differingKeys);
        if (differingKeys.Count > 0)
        {
            terminal.Warn(
                $"{configuration.File} and operator {operatorName} have different values for {string.Join(", ", differingKeys)}. "
                    + "The values in the file take precedence"
            );
        }

        return configuration;
    }

    public OperatorConfiguration ReadConfigurationWithoutOperator(ParseResult parsed) =>
        _configurationOptions.ReadWithFallback(parsed, ToYaml(FindAssumedSections(parsed)), differingKeys: []);

    /// <summary>
    /// Returns the workload sections, such as <c>prometheus</c>, that are missing from the configuration file and need assumed values. A
    /// file at the operator's default path is treated as complete.
    /// </summary>
    private List<DomainOptions> FindAssumedSections(ParseResult parsed)
    {
        var usesFileAtDefaultPath = HasConfigurationFile(parsed) && !_configurationOptions.IsSpecified(parsed);
        if (usesFileAtDefaultPath)
        {
            return [];
        }

        return
        [
            .. modules()
                .Select(module => module.Options)
                .OfType<DomainOptions>()
                .Where(section =>
                    !section.OptionsAssumedEnabled.IsEmpty && !_configurationOptions.HasConfiguredSection(parsed, section.Section)
                ),
        ];
    }

    private static IEnumerable<string> ListAssumedSettings(DomainOptions section) =>
        section.OptionsAssumedEnabled.Select(option => $"{section.Section}.{option}: true");

    private static string ToYaml(IEnumerable<DomainOptions> sections) => string.Concat(sections.Select(ToYamlLine));

    private static string ToYamlLine(DomainOptions section)
    {
        var enabledOptions = string.Join(", ", section.OptionsAssumedEnabled.Select(option => $"{option}: true"));
        return $"{section.Section}: {{{enabledOptions}}}\n";
    }
}

/// <summary>An operator and the clusters that it manages.</summary>
internal sealed record OperatorClusters(OperatorShards Operator, IReadOnlySet<ClusterKey> Clusters);
