using System.Collections.Immutable;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>The manifests of one commit, keyed by <c>Kind namespace/name</c>.</summary>
internal sealed class ManifestSet(ImmutableSortedDictionary<string, JsonObject> manifests)
{
    public IEnumerable<(string Path, string? Content)> Files =>
        manifests.Select(entry => ($"{entry.Key.Replace(' ', '-').Replace('/', '-')}.yaml", (string?)entry.Value.ToYaml()));

    public IEnumerable<string> AlertNames =>
        from manifest in manifests.Values
        from ruleGroup in manifest["spec"]?["groups"]?.AsArray() ?? []
        from rule in ruleGroup!["rules"]!.AsArray()
        where rule!["alert"] is not null
        select $"{rule!["alert"]}";

    public string Text => string.Join("---\n", manifests.Values.Select(manifest => manifest.ToYaml()));

    public static ManifestSet Parse(IEnumerable<string> documents) =>
        new(
            documents
                .Select(document => ManifestText.Parse(document).AsObject())
                .ToImmutableSortedDictionary(
                    manifest => $"{manifest["kind"]} {manifest["metadata"]!["namespace"]}/{manifest["metadata"]!["name"]}",
                    manifest => manifest,
                    StringComparer.Ordinal
                )
        );

    public ManifestSet Apply(IEnumerable<ManifestEdit> edits) => new(edits.Aggregate(manifests, Apply));

    private static ImmutableSortedDictionary<string, JsonObject> Apply(
        ImmutableSortedDictionary<string, JsonObject> all,
        ManifestEdit edit
    ) =>
        edit.Patch is null
            ? all.Remove(edit.Resource)
            : all.SetItem(edit.Resource, JsonPatch.Apply(all[edit.Resource], ManifestText.Parse($"[{edit.Patch}]")).AsObject());
}
