using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// The document of a cluster as it was last followed. It lies in Kubernetes, since an operator that is started anew may find that git's own
/// cannot be read, or git cannot be reached.
/// </summary>
public sealed record FollowedDocument(
    string Kind,
    string Path,
    int Line,
    string BlobId,
    Dictionary<string, string> Labels,
    Dictionary<string, string> Annotations,
    string Spec,
    string Commit
)
{
    /// <summary>The entry of the Secret with what was last at work.</summary>
    public const string Entry = "document.json";

    public static FollowedDocument Create(string kind, ClusterDocument document, SpecNode spec, string commit) =>
        new(
            kind,
            document.Entry.Path,
            document.Entry.Line,
            document.BlobId,
            new(document.Labels),
            new(document.Annotations),
            spec.ToString(),
            commit
        );

    /// <summary>Returns null where the Secret is none of the cluster's, or an earlier release has written it.</summary>
    public static FollowedDocument? Read(V1Secret? secret, ClusterKey cluster, OwnerId owner)
    {
        if (
            secret?.Data is null
            || !Ownership.IsOurs(secret.Metadata, owner)
            || secret.GetLabel(ObjectLabels.Cluster) != cluster.Name
            || !secret.Data.TryGetValue(Entry, out var content)
        )
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<FollowedDocument>(content);
        }
        catch (JsonException)
        {
            // Somebody has edited it: then it is as if it had not been written.
            return null;
        }
    }

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this);

    [JsonIgnore]
    public SourceLocation Location => new(Path, Line, 1);

    [JsonIgnore]
    public SpecNode ParsedSpec => SpecNode.Parse(Spec);

    [JsonIgnore]
    public ImmutableSortedDictionary<string, string> SortedLabels => Labels.ToImmutableSortedDictionary(StringComparer.Ordinal);

    [JsonIgnore]
    public ImmutableSortedDictionary<string, string> SortedAnnotations => Annotations.ToImmutableSortedDictionary(StringComparer.Ordinal);
}
