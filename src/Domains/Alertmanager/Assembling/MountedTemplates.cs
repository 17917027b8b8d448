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
    public static async Task<BaseConfiguration> AddToAsync(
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
        var notes = new List<string>();
        var mounts = ListMounts(manifest).Where(mount => patterns.Exists(pattern => pattern.CanMatchBelow(mount.Folder)));
        foreach (var (source, folder, items) in mounts)
        {
            var entries = (await contents.ReadAsync([source], cancellationToken))[source];
            if (entries is null)
            {
                var reason = contents.FindReadError([source]) ?? "the object is missing";
                notes.Add($"cannot detect edits of the templates in {source}: {reason}");
                continue;
            }

            templates.AddRange(
                from entry in entries
                from file in items.Count == 0 ? [entry.Key] : ListPaths(items, entry.Key)
                let path = $"{folder}/{file}"
                where patterns.Exists(pattern => pattern.Matches(path))
                select new MountedTemplate(source, entry.Key, path, entry.Value)
            );
        }

        return @base with
        {
            Templates = [.. templates.OrderBy(template => template.Path, StringComparer.Ordinal)],
            Warnings = [.. @base.Warnings, .. notes],
        };
    }

    /// <summary>
    /// Returns an error if a mounted template is broken, otherwise null. Such a template fails every reload and every start, so neither a
    /// fallback configuration nor a rollback can help.
    /// </summary>
    /// <param name="live">The observed state, or null if the cluster was not observed.</param>
    public static string? FindError(RenderedConfiguration rendered, AlertmanagerLive? live)
    {
        ConfigurationFiles[] variants =
        [
            .. new[] { rendered.Files, rendered.ForRunningPods, rendered.Fallback }.OfType<ConfigurationFiles>(),
        ];
        var replicas = live?.Replicas ?? [];
        var refusingReplicas = replicas.Where(replica => variants.Any(files => files.Digest == replica.Refusal?.Digest));
        IEnumerable<string?> reloadErrors = refusingReplicas.Select(replica => replica.Refusal!.Error);
        var startErrors = replicas.Where(replica => !replica.Running).Select(replica => replica.StartError);
        var errors = reloadErrors.Concat(startErrors).OfType<string>().ToList();
        foreach (var template in variants.FirstOrDefault()?.Templates ?? [])
        {
            if (GoTemplateSyntax.FindError(template.Text) is { } syntaxError)
            {
                // The message can quote the template, so it is omitted for a Secret.
                return $"invalid {template}, line {syntaxError.Line + 1}: "
                    + $"{(template.Source.IsSecret ? "syntax error" : syntaxError.Message)}";
            }

            // Only Alertmanager knows its template functions. Go starts a parse error with the file name, without the folder.
            var prefix = $"template: {template.FileName}:";
            var isNameUnique = !variants[0].Others.ContainsKey(template.FileName);
            if (isNameUnique && errors.Find(message => message.Contains(prefix, StringComparison.Ordinal)) is { } error)
            {
                return $"invalid {template}: a replica rejected the template: {error}";
            }
        }

        return null;
    }

    /// <summary>Lists the mounted ConfigMaps and Secrets. The kubelet never updates a <c>subPath</c> mount, so those are omitted.</summary>
    private static IEnumerable<(ReferencedObject Source, string Folder, SpecNode Items)> ListMounts(AlertmanagerManifest manifest)
    {
        var spec = manifest.Spec;
        var namespaceName = manifest.Key.Namespace;
        var secrets = spec["secrets"]
            .Texts.Select(name => (new ReferencedObject(true, namespaceName, name), $"/etc/alertmanager/secrets/{name}"));
        var configMaps = spec["configMaps"]
            .Texts.Select(name => (new ReferencedObject(false, namespaceName, name), $"/etc/alertmanager/configmaps/{name}"));
        var volumes =
            from mount in spec["volumeMounts"].Items
            where mount["subPath"].NonEmptyText is null && mount["subPathExpr"].NonEmptyText is null
            join volume in spec["volumes"].Items on mount["name"].Text equals volume["name"].Text
            from source in volume["projected"]["sources"].Items.Prepend(volume)
            let isSecret = source["secret"].Exists
            let reference = source[isSecret ? "secret" : "configMap"]
            let name = reference["secretName"].Text ?? reference["name"].Text
            where name is not null
            select (new ReferencedObject(isSecret, namespaceName, name), mount["mountPath"].Text ?? "", reference["items"]);
        return secrets.Concat(configMaps).Distinct().Select(mount => (mount.Item1, mount.Item2, default(SpecNode))).Concat(volumes);
    }

    private static IEnumerable<string> ListPaths(SpecNode items, string key) =>
        items.Items.Where(item => item["key"].Text == key).Select(item => item["path"].Text ?? key);
}
