using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>Renders the documents of one Alertmanager, with the Secrets and ConfigMaps that they refer to.</summary>
/// <param name="version">Of the Alertmanager that is to read it.</param>
internal sealed class DocumentRendering(AlertmanagerDocument document, AlertmanagerVersion version, ReferencedContents contents)
{
    private static readonly ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> Nothing = ImmutableDictionary<
        ReferencedObject,
        IReadOnlyDictionary<string, string>?
    >.Empty;

    public async Task<ConfigRendering> RenderAsync(AlertmanagerConfigDocument config, CancellationToken cancellationToken)
    {
        var bare = ConfigRendering.Render(config, version, Nothing, new());
        return bare.Needed.Count == 0
            ? bare
            : ConfigRendering.Render(config, version, await contents.ReadAsync(bare.Needed, cancellationToken), contents.Files);
    }

    /// <summary>Renders what AlertmanagerConfigs are merged into.</summary>
    /// <param name="known">AlertmanagerConfigs that <c>spec.alertmanagerConfiguration</c> may name.</param>
    /// <exception cref="InvalidDataException">It cannot be used; the message says why.</exception>
    public Task<BaseConfiguration> RenderBaseAsync(IEnumerable<AlertmanagerConfigDocument> known, CancellationToken cancellationToken) =>
        document.Spec["alertmanagerConfiguration"].IsBlank ? OfSecretAsync(cancellationToken) : OfConfigAsync(known, cancellationToken);

    private async Task<BaseConfiguration> OfSecretAsync(CancellationToken cancellationToken)
    {
        var named = document.Spec["configSecret"].NonEmptyText;
        var secret = new ReferencedObject(IsSecret: true, document.Key.Namespace, named ?? $"alertmanager-{document.Key.Name}");
        return BaseConfiguration.OfSecret(
            (await contents.RequireAsync([secret], cancellationToken))[secret],
            $"{secret.Namespace}/{secret.Name}",
            isNamed: named is not null
        );
    }

    private async Task<BaseConfiguration> OfConfigAsync(IEnumerable<AlertmanagerConfigDocument> known, CancellationToken cancellationToken)
    {
        var given = document.Spec["alertmanagerConfiguration"];
        var name = $"{document.Key.Namespace}/{given["name"].Text}";
        var config =
            known.FirstOrDefault(one => one.Name == name)
            ?? throw new InvalidDataException($"spec.alertmanagerConfiguration: there is no AlertmanagerConfig {name}");
        var asked = new ReferencedEntries(Nothing, document.Key.Namespace, new());
        BaseConfiguration.OfConfig(ConfigRendering.Render(config, version, Nothing, new()), given, version, asked);
        var entries = new ReferencedEntries(
            await contents.RequireAsync(asked.Needed, cancellationToken),
            document.Key.Namespace,
            contents.Files
        );
        var rendered = await RenderAsync(config, cancellationToken);
        if (contents.RefusalOf(rendered.Needed) is { } refusal)
        {
            throw new InvalidDataException($"spec.alertmanagerConfiguration: {refusal}");
        }

        var @base = BaseConfiguration.OfConfig(rendered, given, version, entries);
        string[] missing = [.. rendered.Missing, .. entries.Missing];
        return missing.Length == 0
            ? @base
            : throw new InvalidDataException($"spec.alertmanagerConfiguration: {string.Join(", ", missing.Distinct())} is missing");
    }
}
