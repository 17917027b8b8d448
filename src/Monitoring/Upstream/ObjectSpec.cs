using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>The result of validating the spec of a Kubernetes object as if it were written in a manifest.</summary>
/// <param name="Manifest">The manifest with that spec, or null if the spec is invalid or violates the repository's policy.</param>
/// <param name="Findings">The errors and warnings, located at the manifest in Git.</param>
public sealed record ObjectSpec(ClusterDocument? Manifest, ImmutableArray<Finding> Findings)
{
    /// <summary>The object's <c>paused</c> field only stops prometheus-operator, so the manifest decides whether to pause.</summary>
    public static ObjectSpec Read(DocumentKind kind, ClusterDocument manifest, string? specJson)
    {
        var spec = JsonNode.Parse(specJson ?? "{}") as JsonObject ?? [];
        spec.Remove("paused");
        if (manifest.IsSuspended)
        {
            spec["paused"] = true;
        }

        var resource = new CustomObject
        {
            Metadata = new() { Name = manifest.Key.Name, NamespaceProperty = manifest.Key.Namespace },
            Spec = spec,
        };
        var state = new DocumentReader([kind], policy: manifest.Policy).Read([
            new("object.yaml", "", CustomObjectYaml.Write(kind, resource)),
        ]);
        return new(
            state.Documents is [var parsed] ? manifest.WithSpecFrom(parsed) : null,
            [.. state.Findings.Select(finding => finding with { Location = manifest.Location, Subject = manifest.Key })]
        );
    }

    public IEnumerable<string> DescribeFindings(FindingSeverity severity) =>
        from finding in Findings
        where finding.Severity == severity
        select $"{finding.Field}: {finding.Message}";
}
