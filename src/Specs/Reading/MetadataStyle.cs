namespace GitOpsOperator.Specs.Reading;

/// <param name="Noun">The noun that messages use for a resource of this kind.</param>
/// <param name="IgnoredFields">
/// The <c>metadata</c> fields to ignore. Kubernetes sets these fields, so they appear in exported manifests.
/// </param>
/// <param name="IgnoredRootFields">The top-level fields to ignore, such as <c>status</c>.</param>
public sealed partial record MetadataStyle(
    string Noun,
    int MaxNameLength,
    Regex NamePattern,
    string NameAdvice,
    ImmutableArray<string> IgnoredFields,
    ImmutableArray<string> IgnoredRootFields
)
{
    /// <summary>The annotations that are specific to this kind, with their accepted values. An empty list accepts any value.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>> OwnAnnotations { get; init; } =
        ImmutableSortedDictionary<string, ImmutableArray<string>>.Empty;

    /// <summary>Generated and exported manifests often contain these fields, but they have no effect in Git.</summary>
    public static readonly ImmutableArray<string> ServerSetFields =
    [
        "creationTimestamp",
        "finalizers",
        "generation",
        "managedFields",
        "ownerReferences",
        "resourceVersion",
        "selfLink",
        "uid",
    ];

    /// <summary>
    /// Limits cluster names to 40 characters, so that derived names such as <c>data-NAME-7-0</c> and <c>NAME-client</c> fit the Kubernetes
    /// limit of 63 characters.
    /// </summary>
    public static readonly MetadataStyle Cluster = new(
        "cluster",
        40,
        ClusterNamePattern(),
        "use 1 to 40 lowercase letters, digits and hyphens. The name must start with a letter and end with a letter or digit",
        ServerSetFields,
        ["status"]
    );

    /// <summary>The settings for resources whose names are not used to derive other names.</summary>
    public static readonly MetadataStyle Object = new(
        "object",
        253,
        DnsSubdomainPattern(),
        "use 1 to 253 lowercase letters, digits, hyphens and dots. Each dot-separated part must start and end with a letter or digit",
        ServerSetFields,
        ["status"]
    );

    public bool IsValidName(string text) => text.Length <= MaxNameLength && NamePattern.IsMatch(text);

    // The cluster name is the prefix of Service names, which must start with a letter (RFC 1035).
    [GeneratedRegex(@"\A[a-z](?:[-a-z0-9]*[a-z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex ClusterNamePattern();

    [GeneratedRegex(@"\A(?>[a-z0-9]+(?:(?:-+|\.)[a-z0-9]+)*)\z", RegexOptions.CultureInvariant)]
    private static partial Regex DnsSubdomainPattern();
}
