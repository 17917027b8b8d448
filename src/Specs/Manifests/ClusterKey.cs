namespace GitOpsOperator.Specs.Manifests;

/// <summary>Identifies a cluster. The domain is the type of workload, such as <c>etcd</c> or <c>prometheus</c>.</summary>
public readonly record struct ClusterKey(string Domain, string Namespace, string Name) : IComparable<ClusterKey>
{
    /// <summary>Returns <c>etcd/NAME</c> for the default namespace and <c>etcd/NAMESPACE/NAME</c> for any other namespace.</summary>
    public override string ToString() => Namespace == "default" ? $"{Domain}/{Name}" : $"{Domain}/{Namespace}/{Name}";

    /// <summary>Parses the format of <see cref="ToString"/>. The text may also name the default namespace explicitly.</summary>
    /// <param name="namespace">A separately specified namespace, or null. If the text also names a namespace, the two must match.</param>
    public static bool TryParse(string? text, out ClusterKey key, string? @namespace = null)
    {
        key = default;
        var segments = text?.Split('/') ?? [];
        if (segments.Length is not (2 or 3) || segments.Contains(""))
        {
            return false;
        }

        var namespaceInText = segments.Length == 3 ? segments[1] : null;
        var hasConflictingNamespaces = namespaceInText is not null && @namespace is not null && namespaceInText != @namespace;
        if (hasConflictingNamespaces)
        {
            return false;
        }

        key = new(Domain: segments[0], Namespace: namespaceInText ?? @namespace ?? "default", Name: segments[^1]);
        return true;
    }

    public int CompareTo(ClusterKey other)
    {
        if (Domain != other.Domain)
        {
            return string.CompareOrdinal(Domain, other.Domain);
        }

        return Namespace != other.Namespace ? string.CompareOrdinal(Namespace, other.Namespace) : string.CompareOrdinal(Name, other.Name);
    }

    public static bool operator <(ClusterKey left, ClusterKey right) => left.CompareTo(right) < 0;

    public static bool operator <=(ClusterKey left, ClusterKey right) => left.CompareTo(right) <= 0;

    public static bool operator >(ClusterKey left, ClusterKey right) => left.CompareTo(right) > 0;

    public static bool operator >=(ClusterKey left, ClusterKey right) => left.CompareTo(right) >= 0;
}
