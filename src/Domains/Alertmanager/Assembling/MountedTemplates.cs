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
        var patterns = ReadTemplatePatterns(@base);
        var templates = new List<MountedTemplate>();
        var warnings = new List<string>();
        var mounts = ListMounts(manifest).Where(mount => patterns.Exists(pattern => pattern.CanMatchBelow(mount.Folder)));
        foreach (var mount in mounts)
        {
            var entriesByObject = await contents.ReadAsync([mount.Source], cancellationToken);
            if (entriesByObject[mount.Source] is { } entries)
            {
                templates.AddRange(ListMatchingTemplates(mount, entries, patterns));
            }
            else
            {
                var reason = contents.FindReadError([mount.Source]) ?? "the object is missing";
                warnings.Add($"cannot detect edits of the templates in {mount.Source}: {reason}");
            }
        }

        return @base with
        {
            Templates = [.. templates.OrderBy(template => template.Path, StringComparer.Ordinal)],
            Warnings = [.. @base.Warnings, .. warnings],
        };
    }

    private static List<TemplatePattern> ReadTemplatePatterns(BaseConfiguration @base)
    {
        var patternNodes = @base.Root["templates"] as ConfigSequence ?? [];
        return [.. patternNodes.OfType<ConfigScalar>().Select(pattern => new TemplatePattern(pattern.Text))];
    }

    private static IEnumerable<MountedTemplate> ListMatchingTemplates(
        Mount mount,
        IReadOnlyDictionary<string, string> entries,
        List<TemplatePattern> patterns
    )
    {
        foreach (var (key, content) in entries)
        {
            var mountedPaths = ListRelativePaths(mount.KeyToPathItems, key).Select(relativePath => $"{mount.Folder}/{relativePath}");
            foreach (var path in mountedPaths.Where(path => patterns.Exists(pattern => pattern.Matches(path))))
            {
                yield return new(mount.Source, key, path, content);
            }
        }
    }

    /// <summary>
    /// Returns an error if a mounted template is broken, otherwise null. Such a template fails every reload and every start, so neither a
    /// fallback configuration nor a rollback can help.
    /// </summary>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public static string? FindTemplateError(RenderedConfiguration rendered, AlertmanagerLive? live)
    {
        ConfigurationFiles?[] possibleVariants = [rendered.Files, rendered.ForRunningPods, rendered.Fallback];
        var variants = possibleVariants.OfType<ConfigurationFiles>().ToArray();
        if (variants is not [var primaryFiles, ..])
        {
            return null;
        }

        var replicaErrors = ListReloadAndStartErrors(live?.Replicas ?? [], variants);
        return primaryFiles
            .Templates.Select(template => FindSyntaxError(template) ?? FindReplicaRejection(template, primaryFiles, replicaErrors))
            .FirstOrDefault(error => error is not null);
    }

    private static string? FindSyntaxError(MountedTemplate template)
    {
        if (GoTemplateSyntax.FindError(template.Text) is not { } syntaxError)
        {
            return null;
        }

        // The message can quote the template, so it is omitted for a Secret.
        var safeMessage = template.Source.IsSecret ? "syntax error" : syntaxError.Message;
        return $"invalid {template}, line {syntaxError.Line + 1}: {safeMessage}";
    }

    private static string? FindReplicaRejection(MountedTemplate template, ConfigurationFiles files, List<string> replicaErrors)
    {
        // Only Alertmanager knows its template functions. Go starts a parse error with the file name, without the folder.
        var isNameAmbiguous = files.OtherFiles.ContainsKey(template.FileName);
        if (isNameAmbiguous)
        {
            return null;
        }

        var parseErrorPrefix = $"template: {template.FileName}:";
        var parseError = replicaErrors.Find(message => message.Contains(parseErrorPrefix, StringComparison.Ordinal));
        return parseError is null ? null : $"invalid {template}: a replica rejected the template: {parseError}";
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
        var secretMounts = spec["secrets"]
            .Texts.Distinct()
            .Select(name => new Mount(new(IsSecret: true, namespaceName, name), $"/etc/alertmanager/secrets/{name}"));
        var configMapMounts = spec["configMaps"]
            .Texts.Distinct()
            .Select(name => new Mount(new(IsSecret: false, namespaceName, name), $"/etc/alertmanager/configmaps/{name}"));
        var volumeMounts = spec["volumeMounts"]
            .Items.Where(volumeMount => !HasSubPath(volumeMount))
            .SelectMany(volumeMount => ResolveVolumeMount(volumeMount, spec["volumes"], namespaceName));
        return secretMounts.Concat(configMapMounts).Concat(volumeMounts);
    }

    private static bool HasSubPath(SpecNode volumeMount) =>
        volumeMount["subPath"].NonEmptyText is not null || volumeMount["subPathExpr"].NonEmptyText is not null;

    private static IEnumerable<Mount> ResolveVolumeMount(SpecNode volumeMount, SpecNode volumes, string namespaceName)
    {
        if (volumeMount["name"].Text is not { } volumeName)
        {
            return [];
        }

        var mountPath = volumeMount["mountPath"].Text ?? "";
        var mountedVolumes = volumes.Items.Where(volume => volume["name"].Text == volumeName);
        return mountedVolumes.SelectMany(volume => ListVolumeSources(volume, mountPath, namespaceName));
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
