namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Expands the <c>$(NAME)</c> variables of the <c>config-reloader</c> container in an Alertmanager configuration.</summary>
internal sealed class ConfigurationVariables(AlertmanagerManifest manifest, ReferencedContents contents)
{
    private readonly ReloaderVariables _variables = manifest.ReadVariables();

    /// <exception cref="InvalidDataException">The configuration uses a variable whose value cannot be read.</exception>
    public async Task<BaseConfiguration> ExpandAsync(BaseConfiguration @base, CancellationToken cancellationToken)
    {
        var (expansion, references, missingKeys) = await PrepareExpansionAsync([@base.Root], allowSecrets: true, cancellationToken);
        var root = expansion.Expand(@base.Root);
        var missingError = missingKeys.Length > 0 ? $"cannot find {string.Join(", ", missingKeys)}" : null;
        var error = contents.FindReadError(references) ?? missingError ?? expansion.SizeError;
        if (error is not null)
        {
            throw new InvalidDataException($"cannot expand the variables in the base configuration: {error}");
        }

        var text = root == @base.Root ? @base.Text : ConfigWriter.Write(root);
        return @base with { Root = root, Text = text, Warnings = [.. expansion.Unexpanded.Select(DescribeUnexpandedVariable)] };
    }

    private string DescribeUnexpandedVariable(string name) =>
        ReloaderVariables.DescribeProblem(name, _variables.FindExpansionProblem(name, "the Alertmanager manifest", allowSecrets: true)!);

    public async Task<ConfigRendering> ExpandAsync(ConfigRendering rendering, CancellationToken cancellationToken)
    {
        if (_variables.IsEmpty)
        {
            return rendering;
        }

        ConfigMapping[] sections = [rendering.Route ?? [], .. rendering.Receivers, .. rendering.Intervals, .. rendering.Inhibitions];
        var (expansion, references, missingKeys) = await PrepareExpansionAsync(sections, allowSecrets: false, cancellationToken);
        var expandedRendering = rendering with
        {
            Route = rendering.Route is null ? null : expansion.Expand(rendering.Route),
            Receivers = [.. rendering.Receivers.Select(expansion.Expand)],
            Intervals = [.. rendering.Intervals.Select(expansion.Expand)],
            Inhibitions = [.. rendering.Inhibitions.Select(expansion.Expand)],
            References = rendering.References.Union(references).ToHashSet(),
            MissingKeys = [.. rendering.MissingKeys, .. missingKeys],
        };
        return expansion.SizeError is { } error ? rendering with { Notes = [.. rendering.Notes, error] } : expandedRendering;
    }

    private async Task<PreparedExpansion> PrepareExpansionAsync(
        ConfigMapping[] sections,
        bool allowSecrets,
        CancellationToken cancellationToken
    )
    {
        var sources = DiscoverVariableSources(sections, allowSecrets);
        var entriesByObject = await contents.ReadAsync(sources.Select(ToReference), cancellationToken);
        string? ReadValue(VariableSource source) => entriesByObject[ToReference(source)]?.GetValueOrDefault(source.Key);

        var missingSources = sources.Where(source => ReadValue(source) is null);
        var missingKeys = missingSources.Select(source => $"{ToReference(source)}, key {source.Key}");
        return new(new VariableExpansion(_variables, ReadValue, allowSecrets), [.. entriesByObject.Keys], [.. missingKeys]);
    }

    private List<VariableSource> DiscoverVariableSources(ConfigMapping[] sections, bool allowSecrets)
    {
        var dryRun = new VariableExpansion(_variables, _ => null, allowSecrets);
        dryRun.Expand(new ConfigSequence(sections));
        return [.. dryRun.Sources];
    }

    private ReferencedObject ToReference(VariableSource source) => new(source.IsSecret, manifest.Key.Namespace, source.Name);

    private sealed record PreparedExpansion(VariableExpansion Expansion, ReferencedObject[] References, string[] MissingKeys);
}
