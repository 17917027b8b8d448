using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Expands the <c>$(NAME)</c> variables of the <c>config-reloader</c> container in an Alertmanager configuration.</summary>
internal sealed class ConfigurationVariables(AlertmanagerManifest manifest, ReferencedContents contents)
{
    private readonly ReloaderVariables _variables = manifest.ReadVariables();

    /// <exception cref="InvalidDataException">The configuration uses a variable whose value cannot be read.</exception>
    public async Task<BaseConfiguration> ExpandAsync(BaseConfiguration @base, CancellationToken cancellationToken)
    {
        var (expansion, references, missing) = await PrepareExpansionAsync([@base.Root], allowSecrets: true, cancellationToken);
        var root = expansion.Expand(@base.Root);
        var missingError = missing.Length > 0 ? $"cannot find {string.Join(", ", missing)}" : null;
        var error = contents.FindReadError(references) ?? missingError ?? expansion.SizeError;
        if (error is not null)
        {
            throw new InvalidDataException($"cannot expand the variables in the base configuration: {error}");
        }

        return @base with
        {
            Root = root,
            Text = root == @base.Root ? @base.Text : ConfigWriter.Write(root),
            Warnings =
            [
                .. expansion.Unexpanded.Select(name =>
                    ReloaderVariables.DescribeProblem(name, _variables.FindProblem(name, "the Alertmanager manifest", allowSecrets: true)!)
                ),
            ],
        };
    }

    public async Task<ConfigRendering> ExpandAsync(ConfigRendering config, CancellationToken cancellationToken)
    {
        if (_variables.IsEmpty)
        {
            return config;
        }

        ConfigMapping[] sections = [config.Route ?? [], .. config.Receivers, .. config.Intervals, .. config.Inhibitions];
        var (expansion, references, missing) = await PrepareExpansionAsync(sections, allowSecrets: false, cancellationToken);
        var expanded = config with
        {
            Route = config.Route is null ? null : expansion.Expand(config.Route),
            Receivers = [.. config.Receivers.Select(expansion.Expand)],
            Intervals = [.. config.Intervals.Select(expansion.Expand)],
            Inhibitions = [.. config.Inhibitions.Select(expansion.Expand)],
            References = config.References.Union(references).ToHashSet(),
            Missing = [.. config.Missing, .. missing],
        };
        return expansion.SizeError is { } error ? config with { Notes = [.. config.Notes, error] } : expanded;
    }

    private async Task<(VariableExpansion Expansion, ReferencedObject[] Needed, string[] Missing)> PrepareExpansionAsync(
        ConfigMapping[] sections,
        bool allowSecrets,
        CancellationToken cancellationToken
    )
    {
        var search = new VariableExpansion(_variables, _ => null, allowSecrets);
        search.Expand(new ConfigSequence(sections));
        var objects = await contents.ReadAsync(search.Sources.Select(ToReference), cancellationToken);
        var missingSources = search.Sources.Where(source => ReadValue(source) is null);
        var missing = missingSources.Select(source => $"{ToReference(source)}, key {source.Key}");
        return (new VariableExpansion(_variables, ReadValue, allowSecrets), [.. objects.Keys], [.. missing]);

        string? ReadValue(VariableSource source) => objects[ToReference(source)]?.GetValueOrDefault(source.Key);
    }

    private ReferencedObject ToReference(VariableSource source) => new(source.IsSecret, manifest.Key.Namespace, source.Name);
}
