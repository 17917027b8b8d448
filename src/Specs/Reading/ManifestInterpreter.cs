namespace GitOpsOperator.Specs.Reading;

/// <summary>Determines the kind of a manifest and passes the manifest to that kind's reader.</summary>
/// <param name="documentLimit">The maximum number of manifests in one list.</param>
/// <param name="rendering">The Kustomize, Flux or Argo CD context, or null if the file is read directly.</param>
public sealed class ManifestInterpreter(
    ImmutableArray<ManifestKind> kinds,
    ManifestRecognizer recognizer,
    int documentLimit,
    IManifestRendering? rendering = null
)
{
    private const int MaxErrorLength = 200;
    private const string SpecAdvice = "specify a mapping that describes the desired state";

    public IEnumerable<(ParsedManifest Manifest, FindingList Findings)> Read(
        YamlDocument document,
        SourceLocation documentStart,
        string blobId
    )
    {
        if (document.Root is not YamlMapping root)
        {
            if (document.IsComplete)
            {
                // A document that is not a mapping cannot be a manifest, so the operator's validation rules do not apply.
                document.Findings.Clear();
                document.Findings.Warn(
                    document.Root!.Location,
                    "",
                    $"this YAML document is ignored, because it contains {document.Root.Description} instead of a Kubernetes manifest",
                    ManifestRules.NotADocument
                );
            }

            return [(CreateUnidentifiedManifest(document.Root?.Location ?? documentStart), document.Findings)];
        }

        if (!recognizer.IsList(root))
        {
            return [(ParseManifest(root, document.Findings, blobId), document.Findings)];
        }

        if (!root.IsComplete)
        {
            return [(CreateUnidentifiedManifest(root.Location), document.Findings)];
        }

        return ReadListItems(root, document.Findings, blobId);
    }

    private List<(ParsedManifest, FindingList)> ReadListItems(YamlMapping list, FindingList findings, string blobId)
    {
        var manifests = new List<(ParsedManifest, FindingList)> { (CreateUnidentifiedManifest(list.Location), findings) };
        var items = (list["items"] as YamlSequence)?.Items ?? [];
        if (items.Count > documentLimit)
        {
            var message = $"the list contains {items.Count} manifests, but the limit is {documentLimit}. Split the list";
            findings.AddError(list.Location, "items", message, ManifestRules.TooManyDocuments);
            return manifests;
        }

        foreach (var (index, item) in items.Index())
        {
            var nextItem = items.ElementAtOrDefault(index + 1);
            var itemFindings = findings.ExtractFindingsInRange(item.Location, nextItem?.Location);
            if (item is YamlMapping itemRoot && !recognizer.IsForeign(itemRoot, requiresKindToDecide: false))
            {
                manifests.Add((ParseManifest(itemRoot, itemFindings, blobId), itemFindings));
            }
        }

        return manifests;
    }

    private ParsedManifest ParseManifest(YamlMapping root, FindingList findings, string blobId)
    {
        var rootFields = new Fields(root, path: "", findings);
        var kind = ReadKindOrWarnIfNotManifest(rootFields, findings);
        if (kind is null)
        {
            return CreateUnidentifiedManifest(root.Location);
        }

        var key = MetadataReader.IdentifyCluster(root, kind);
        var invalidManifest = new ParsedManifest(key, root.Location, Manifest: null) { IsRequest = kind.IsRequest };
        if (!root.IsComplete)
        {
            return invalidManifest;
        }

        var manifest = ReadManifest(rootFields, kind, blobId);
        if (manifest is null || findings.HasErrors)
        {
            return invalidManifest;
        }

        if (rendering is not { IsSubstituted: true })
        {
            UnresolvedVariables.AddWarnings(root, findings);
        }

        return new(key, root.Location, manifest with { Origin = rendering?.Origin }) { IsRequest = kind.IsRequest };
    }

    private static ParsedManifest CreateUnidentifiedManifest(SourceLocation location) => new(Key: null, location, Manifest: null);

    private static ClusterManifest? ReadManifest(Fields rootFields, ManifestKind kind, string blobId)
    {
        var metadata = MetadataReader.Read(rootFields, kind, blobId);
        var awaitsSpec = metadata?.Annotations.GetValueOrDefault(ClusterManifest.SpecFromAnnotation) == "Cluster";
        var spec = awaitsSpec ? ReadPlaceholderSpec(rootFields) : ReadRequiredSpec(rootFields, kind);
        var manifest = spec is null ? null : ReadSpec(rootFields, kind, metadata, spec);
        rootFields.Ignore(kind.MetadataStyle.IgnoredRootFields);
        rootFields.ReportUnknownFields();
        if (manifest is null)
        {
            return null;
        }

        manifest = manifest with
        {
            Fields = ManifestFields.Flatten(rootFields.Mapping),
            AwaitsSpec = awaitsSpec,
            UnknownFields = [.. rootFields.Findings.UnknownFields.Where(ClusterManifest.IsDesiredField)],
        };
        var hasOwnSpec = kind.ApiGroup == ManifestKind.Group;
        return hasOwnSpec && spec?.Mapping["approve"] is YamlScalar digests ? MoveApprovalsToAnnotation(manifest, digests.Text) : manifest;
    }

    /// <summary>
    /// <c>spec.approve</c> exists because an annotation does not change an object's generation, so Helm would read an outdated status
    /// after an approval. All other code knows only the annotation.
    /// </summary>
    private static ClusterManifest MoveApprovalsToAnnotation(ClusterManifest manifest, string digests)
    {
        const string Annotation = ClusterManifest.ApprovalAnnotation;
        var fields = manifest.Fields.Remove("spec.approve");
        var allDigests = $"{manifest.Annotations.GetValueOrDefault(Annotation)} {digests}".Trim();
        return allDigests.Length == 0
            ? manifest with
            {
                Fields = fields,
            }
            : manifest with
            {
                Annotations = manifest.Annotations.SetItem(Annotation, allDigests),
                Fields = fields.SetItem($"metadata.annotations.{Annotation}", DisplayText.EscapeInvisible(allDigests)),
            };
    }

    private static Fields? ReadRequiredSpec(Fields rootFields, ManifestKind kind)
    {
        var spec = rootFields.ReadMapping("spec", SpecAdvice);
        if (spec is null && !rootFields.Has("spec"))
        {
            rootFields.ReportMissing("spec", $"add a spec that describes the desired state of the {kind.MetadataStyle.Noun}");
        }

        return spec;
    }

    /// <summary>Reads the optional <c>spec</c> of a manifest whose real spec comes from Kubernetes.</summary>
    private static Fields ReadPlaceholderSpec(Fields rootFields)
    {
        var spec = rootFields.ReadMapping("spec", SpecAdvice)
            ?? new Fields(new YamlMapping(rootFields.Location), "spec", rootFields.Findings);
        RejectFieldsOfExternalSpec(spec);
        return spec;
    }

    private static void RejectFieldsOfExternalSpec(Fields spec)
    {
        foreach (var name in spec.Mapping.Entries.Select(entry => entry.Key.Text).Except(["paused", .. ClusterManifest.DeletionFields]))
        {
            spec.AddError(
                name,
                "cannot set this field, because the spec comes from Kubernetes. Set it in the chart's values, or remove the annotation "
                    + $"{ClusterManifest.SpecFromAnnotation}. Only paused, deletionPolicy and deleteVolumes are read from this manifest",
                ManifestRules.Annotation
            );
        }
    }

    /// <summary>Calls the kind's reader for <c>spec</c>. An exception becomes a validation error that affects only this manifest.</summary>
    private static ClusterManifest? ReadSpec(Fields manifest, ManifestKind kind, Metadata? metadata, Fields spec)
    {
        try
        {
            return kind.Read(metadata, spec);
        }
#pragma warning disable CA1031 // A failure in one manifest must not prevent reading the other manifests.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            manifest.Findings.AddError(
                manifest.GetLocation("spec"),
                manifest.GetPath("spec"),
                $"internal error while reading the manifest: {exception.GetType().Name}: "
                    + $"{DisplayText.EscapeAndShorten(exception.Message, MaxErrorLength)}. "
                    + "Revert the last change to this manifest, and report this bug to the operator's maintainers",
                ManifestRules.ReaderFailed
            );
            return null;
        }
    }

    private ManifestKind? ReadKindOrWarnIfNotManifest(Fields manifest, FindingList findings)
    {
        var lacksApiVersion = manifest.Mapping.IsComplete && manifest.Mapping["apiVersion"] is null;
        var allKindNames = kinds.Select(kind => kind.Name).Distinct().ToArray();
        var rawKindName = (manifest.Mapping["kind"] as YamlScalar)?.Text;
        if (lacksApiVersion && !TargetsOperator(manifest.Mapping, allKindNames, rawKindName))
        {
            findings.Clear();
            findings.Warn(
                manifest.Location,
                "",
                "this YAML document is ignored, because it is not a Kubernetes manifest (apiVersion is missing)",
                ManifestRules.NotADocument
            );
            return null;
        }

        var likelyKind = kinds.FirstOrDefault(kind => kind.Name == rawKindName) ?? kinds[0];
        return ReadKind(manifest, allKindNames, likelyKind);
    }

    private ManifestKind? ReadKind(Fields manifest, string[] allKindNames, ManifestKind likelyKind)
    {
        var versionAdvice = $"Use {likelyKind.ApiVersion}";
        var apiVersion = manifest.ReadText("apiVersion", versionAdvice);
        var suggestedKindNames = SuggestKindNames(apiVersion, allKindNames);
        var kindAdvice = $"Use one of {string.Join(", ", suggestedKindNames)}";
        var kindName = manifest.ReadText("kind", kindAdvice);
        if (!manifest.Mapping.IsComplete)
        {
            return kinds.FirstOrDefault(kind => kind.ApiVersion == apiVersion && kind.Name == kindName);
        }

        if (apiVersion is null && !manifest.Has("apiVersion"))
        {
            ReportMissingOrMisspelled(manifest, "apiVersion", versionAdvice);
        }
        else if (apiVersion is not null && IsWrongGroup(apiVersion, kindName))
        {
            var message =
                $"{DisplayText.Quote(apiVersion)} is not in the API group {likelyKind.ApiGroup}. Did you mean \"{likelyKind.ApiVersion}\"?";
            manifest.AddError("apiVersion", message, ManifestRules.ApiGroup);
        }
        else if (kindName is null && !manifest.Has("kind"))
        {
            ReportMissingOrMisspelled(manifest, "kind", kindAdvice);
        }
        else if (apiVersion is not null && kindName is not null)
        {
            return ResolveKind(manifest, apiVersion, kindName, suggestedKindNames);
        }

        return null;
    }

    private string[] SuggestKindNames(string? apiVersion, string[] allKindNames)
    {
        var group = apiVersion is null ? null : ManifestRecognizer.GetGroup(apiVersion);
        var groupKindNames = kinds.Where(kind => kind.ApiGroup == group).Select(kind => kind.Name).ToArray();
        return groupKindNames.Length == 0 ? allKindNames : groupKindNames;
    }

    private bool IsWrongGroup(string apiVersion, string? kindName) =>
        ManifestRecognizer.IsMisspelledGroup(apiVersion) || recognizer.IsKindInWrongGroup(apiVersion, kindName ?? "");

    private static void ReportMissingOrMisspelled(Fields manifest, string name, string advice)
    {
        manifest.ReportMissing(name, advice);
        if (FindMisspelling(manifest.Mapping, name) is { } misspelling)
        {
            manifest.Findings.AddError(
                misspelling.Key.Location,
                manifest.GetPath(misspelling.Key.Text),
                $"unknown field. Did you mean \"{name}\"?",
                ManifestRules.UnknownField
            );
        }
    }

    private ManifestKind? ResolveKind(Fields manifest, string apiVersion, string kindName, string[] suggestedKindNames)
    {
        var group = ManifestRecognizer.GetGroup(apiVersion);
        var kindVersions = kinds.Where(kind => kind.ApiGroup == group && kind.Name == kindName).ToArray();
        if (kindVersions.Length == 0)
        {
            manifest.AddError(
                "kind",
                $"unknown kind {DisplayText.Quote(kindName)} in API group {group}. "
                    + $"{DisplayText.AsSentence(NearestName.FormatHint(kindName, suggestedKindNames))}",
                ManifestRules.UnknownKind
            );
            return null;
        }

        var kind = kindVersions.FirstOrDefault(candidate => candidate.ApiVersion == apiVersion);
        if (kind is null)
        {
            manifest.AddError(
                "apiVersion",
                $"unsupported API version {DisplayText.Quote(apiVersion)} for {kindName}. "
                    + $"Use {string.Join(" or ", kindVersions.Select(kindVersion => kindVersion.ApiVersion))}",
                ManifestRules.UnknownVersion
            );
            // Only the API version is wrong. Continue reading, so that the cluster is identified and all errors are reported together.
            return kindVersions[0];
        }

        return kind;
    }

    private static bool TargetsOperator(YamlMapping root, string[] kindNames, string? kindName) =>
        kindNames.Contains(kindName)
        || root.Entries.Exists(entry => entry.Value is YamlScalar value && ManifestRecognizer.IsOwnGroup(value.Text));

    private static YamlEntry? FindMisspelling(YamlMapping root, string name) =>
        root.Entries.Find(entry => NearestName.Find(entry.Key.Text, [name]) is not null);
}
