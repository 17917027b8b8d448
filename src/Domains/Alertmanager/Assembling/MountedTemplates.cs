using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Finds the templates that a base configuration loads from mounted ConfigMaps and Secrets. Alertmanager reads templates only during a
/// reload, so their contents are part of the configuration's digest. The kubelet updates all volumes of a pod together. A replica that has
/// loaded the new digest has therefore also loaded the edited templates.
/// </summary>
internal static class MountedTemplates
{
    public static async Task<BaseConfiguration> AddTemplatesToBaseAsync(
        BaseConfiguration @base,
        AlertmanagerManifest manifest,
        ReferencedContents contents,
        CancellationToken cancellationToken
    )
    {
        var patterns = (@base.Root["templates"] as ConfigSequence ?? [])
            .OfType<ConfigScalar>()
            .Select(pattern => new TemplatePattern(pattern.Text))
            .ToList();
        var templates = new List<MountedTemplate>();
        var warnings = new List<string>();
        var mounts = ListMounts(manifest).Where(mount => patterns.Exists(pattern => pattern.CanMatchBelow(mount.Folder)));
        foreach (var (source, folder, keyToPathItems) in mounts)
        {
            var entries = (await contents.ReadAsync([source], cancellationToken))[source];
            if (entries is null)
            {
                var reason = contents.FindReadError([source]) ?? "the object is missing";
                warnings.Add($"cannot detect edits of the templates in {source}: {reason}");
                continue;
            }

            foreach (var (key, content) in entries)
            {
                var mountedPaths = ListRelativePaths(keyToPathItems, key).Select(relativePath => $"{folder}/{relativePath}");
                var loadedPaths = mountedPaths.Where(path => patterns.Exists(pattern => pattern.Matches(path)));
                templates.AddRange(loadedPaths.Select(path => new MountedTemplate(source, key, path, content)));
            }
        }

        return @base with
        {
            Templates = [.. templates.OrderBy(template => template.Path, StringComparer.Ordinal)],
            Warnings = [.. @base.Warnings, .. warnings],
        };
    }

    /// <summary>
    /// Returns an error if a mounted template is broken, otherwise null. Such a template fails every reload and every start, so neither a
    /// fallback configuration nor a rollback can help.
    /// </summary>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public static string? FindTemplateError(RenderedConfiguration rendered, AlertmanagerLive? live)
    {
        ConfigurationFiles[] variants =
        [
            .. new[] { rendered.Files, rendered.ForRunningPods, rendered.Fallback }.OfType<ConfigurationFiles>(),
        ];
        var replicaErrors = ListReloadAndStartErrors(live?.Replicas ?? [], variants);
        if (variants is not [var primaryFiles, ..])
        {
            return null;
        }

        foreach (var template in primaryFiles.Templates)
        {
            if (GoTemplateSyntax.FindError(template.Text) is { } syntaxError)
            {
                // The message can quote the template, so it is omitted for a Secret.
                var safeMessage = template.Source.IsSecret ? "syntax error" : syntaxError.Message;
                return $"invalid {template}, line {syntaxError.Line + 1}: {safeMessage}";
            }

            // Only Alertmanager knows its template functions. Go starts a parse error with the file name, without the folder.
            var parseErrorPrefix = $"template: {template.FileName}:";
            var isNameUnique = !primaryFiles.OtherFiles.ContainsKey(template.FileName);
            if (isNameUnique && replicaErrors.Find(message => message.Contains(parseErrorPrefix, StringComparison.Ordinal)) is { } error)
            {
                return $"invalid {template}: a replica rejected the template: {error}";
            }
        }

        return null;
    }

    private static List<string> ListReloadAndStartErrors(ImmutableArray<ReplicaLive> replicas, ConfigurationFiles[] variants)
    {
        var refusingReplicas = replicas.Where(replica => variants.Any(files => files.Digest == replica.Refusal?.Digest));
        IEnumerable<string?> reloadErrors = refusingReplicas.Select(replica => replica.Refusal!.Error);
        var startErrors = replicas.Where(replica => !replica.Running).Select(replica => replica.StartError);
        return [.. reloadErrors.Concat(startErrors).OfType<string>()];
    }

    /// <summary>Lists the mounted ConfigMaps and Secrets. The kubelet never updates a <c>subPath</c> mount, so those are omitted.</summary>
    private static IEnumerable<Mount> ListMounts(AlertmanagerManifest manifest)
    {
        var spec = manifest.Spec;
        var namespaceName = manifest.Key.Namespace;
        foreach (var secretName in spec["secrets"].Texts.Distinct())
        {
            yield return new(new(IsSecret: true, namespaceName, secretName), $"/etc/alertmanager/secrets/{secretName}");
        }

        foreach (var configMapName in spec["configMaps"].Texts.Distinct())
        {
            yield return new(new(IsSecret: false, namespaceName, configMapName), $"/etc/alertmanager/configmaps/{configMapName}");
        }

        foreach (var volumeMount in spec["volumeMounts"].Items)
        {
            var hasSubPath = volumeMount["subPath"].NonEmptyText is not null || volumeMount["subPathExpr"].NonEmptyText is not null;
            var volumeName = volumeMount["name"].Text;
            if (hasSubPath || volumeName is null)
            {
                continue;
            }

            var volumes = spec["volumes"].Items.Where(volume => volume["name"].Text == volumeName);
            var mountPath = volumeMount["mountPath"].Text ?? "";
            foreach (var mount in volumes.SelectMany(volume => ListVolumeSources(volume, mountPath, namespaceName)))
            {
                yield return mount;
            }
        }
    }

    private static IEnumerable<Mount> ListVolumeSources(SpecNode volume, string mountPath, string namespaceName)
    {
        foreach (var source in volume["projected"]["sources"].Items.Prepend(volume))
        {
            var isSecret = source["secret"].Exists;
            var reference = isSecret ? source["secret"] : source["configMap"];
            var objectName = reference["secretName"].Text ?? reference["name"].Text;
            if (objectName is not null)
            {
                yield return new(new(isSecret, namespaceName, objectName), mountPath, reference["items"]);
            }
        }
    }

    private static IEnumerable<string> ListRelativePaths(SpecNode keyToPathItems, string key)
    {
        var mountsAllKeys = keyToPathItems.Count == 0;
        if (mountsAllKeys)
        {
            return [key];
        }

        return keyToPathItems.Items.Where(keyToPath => keyToPath["key"].Text == key).Select(keyToPath => keyToPath["path"].Text ?? key);
    }

    private sealed record Mount(ReferencedObject Source, string Folder, SpecNode KeyToPathItems = default);
}
