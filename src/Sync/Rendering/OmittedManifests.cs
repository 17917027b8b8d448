namespace GitOpsOperator.Sync.Rendering;

/// <summary>Reports each supported manifest under the configured folder that no source has read.</summary>
internal sealed class OmittedManifests(SourceTree tree, FolderScanner scanner, FolderClaims claims)
{
    public const string ClaimedReason =
        "Flux or Argo CD manages its folder, but the source is skipped or does not include the file. "
        + "To manage the file, include it in a source that the operator reads";
    private const string UnlistedReason = "no kustomization that the operator builds lists it. To manage the file, add it to resources";

    public static Finding CreateWarning(SourceLocation location, string reason) =>
        RenderRules.CreateWarning(
            RenderRules.ManifestOmitted,
            location,
            $"omitted this file, because {reason}. Otherwise, add it to .gitopsignore",
            reason
        );

    /// <param name="usedFiles">The files that were read or already have a finding.</param>
    public IEnumerable<Finding> ListOmissionWarnings(string folder, IEnumerable<string> usedFiles)
    {
        var files = scanner.ListFiles(folder);
        var hasCheckedAllFiles = files is not null;
        var remainingBytes = tree.Limits.MaxInspectedBytes;
        foreach (var file in (files ?? []).Except(usedFiles))
        {
            tree.ChargeBytes(0);
            if (tree.Root.Find(file) is not { Size: <= RepositoryLimits.MaxInspectedFileBytes and { } size } entry)
            {
                hasCheckedAllFiles = false;
                continue;
            }

            remainingBytes -= size;
            if (remainingBytes < 0)
            {
                hasCheckedAllFiles = false;
            }
            else if (IsRelevant(file, YamlText.Decode(entry.Read().Content)))
            {
                var reason = claims.Covers(file) ? ClaimedReason : UnlistedReason;
                yield return CreateWarning(tree.GetStartLocation(file), reason);
            }
        }

        if (!hasCheckedAllFiles)
        {
            yield return RenderRules.CreateWarning(
                RenderRules.ManifestOmitted,
                tree.GetStartLocation(folder),
                "cannot check all unused files for manifests, because they exceed the size limits. Add unrelated folders to .gitopsignore"
            );
        }
    }

    private bool IsRelevant(string file, string text) =>
        tree.Filter.ContainsOwnManifest(text) || (claims.Hides(file) && DeliveryManifests.MayContain(text, tree.Filter));
}
