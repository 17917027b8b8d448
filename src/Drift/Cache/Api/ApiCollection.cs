using System.Text;

namespace GitOpsOperator.Drift.Cache.Api;

/// <summary>The objects of one kind that are listed and watched together.</summary>
/// <param name="Namespace">The namespace. Null for all namespaces.</param>
public sealed record ApiCollection(ApiResource Resource, string? Namespace = null)
{
    /// <summary>
    /// The number of objects per list page. Only one page is held in memory at a time, and etcd limits each object to 1.5 MB.
    /// </summary>
    public const int PageSize = 40;

    /// <summary>Kubernetes limits an object's annotations to 256 KiB, so such a page is no larger than a page of full objects.</summary>
    private const int MetadataPageSize = 200;

    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    /// <summary>True if only the metadata of the objects is requested, as PartialObjectMetadata.</summary>
    public bool MetadataOnly { get; init; }

    public ApiCollection WithOwner(OwnerId owner) => this with { LabelSelector = $"{ObjectLabels.Owner}={owner.Label}" };

    internal string BuildListPath(string? continueToken) =>
        BuildPath(("limit", FormatNumber(MetadataOnly ? MetadataPageSize : PageSize)), ("continue", continueToken));

    internal string BuildWatchPath(string resourceVersion, TimeSpan timeout) =>
        BuildPath(
            ("watch", "true"),
            ("allowWatchBookmarks", "true"),
            ("resourceVersion", resourceVersion),
            ("timeoutSeconds", FormatNumber((int)timeout.TotalSeconds))
        );

    public override string ToString()
    {
        var metadataSuffix = MetadataOnly ? " (metadata)" : "";
        var namespaceSuffix = Namespace is null ? "" : $" in {Namespace}";
        return $"{Resource.Kind}{metadataSuffix}{namespaceSuffix}";
    }

    private string BuildPath(params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var path = new StringBuilder(Resource.GetPath(Namespace));
        var separator = '?';
        ReadOnlySpan<(string Name, string? Value)> allParameters =
        [
            ("labelSelector", LabelSelector),
            ("fieldSelector", FieldSelector),
            .. parameters,
        ];
        foreach (var (name, value) in allParameters)
        {
            if (!string.IsNullOrEmpty(value))
            {
                path.Append(separator).Append(name).Append('=').Append(Uri.EscapeDataString(value));
                separator = '&';
            }
        }

        return path.ToString();
    }

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
