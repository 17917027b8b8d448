using GitOpsOperator.Operator.Outputs.Reports;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>Renders reports as the files of the status branch. The output is deterministic.</summary>
public static class StatusFiles
{
    internal static readonly ISerializer Yaml = StatusYaml.CreateBuilder().Build();

    private static readonly IDeserializer Reader = new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .IgnoreUnmatchedProperties()
        .Build();

    public static ImmutableSortedDictionary<string, string> Render(ClusterReport report, string basePath) =>
        ImmutableSortedDictionary<string, string>
            .Empty.WithComparers(StringComparer.Ordinal)
            .Add($"status/{basePath}.yaml", Yaml.Serialize(ClusterReportDto.FromReport(report)));

    /// <summary>
    /// Parses a file that <see cref="Render"/> wrote. Returns null if the file is unreadable, for example because a user edited it or
    /// another operator version wrote it.
    /// </summary>
    public static ClusterReport? ParseReport(string content)
    {
        try
        {
            return Reader.Deserialize<ClusterReportDto?>(content)?.ToReport();
        }
        catch (YamlException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the base path of a cluster's status files, without the top-level folder and extension. The path of an etcd cluster normally
    /// has no <c>etcd</c> prefix, because users and scripts depend on that format. If the path collides with another cluster's path (see
    /// <see cref="GetCollidingKey"/>), an alternative path is used. The alternative path cannot collide, because it contains a dot and
    /// cluster names cannot contain dots.
    /// </summary>
    internal static string GetBasePath(ClusterKey cluster, bool hasCollision = false)
    {
        if (cluster.Domain != "etcd")
        {
            return $"{cluster.Namespace}/{cluster.Domain}-{cluster.Name}";
        }

        return hasCollision ? $"{cluster.Namespace}/{cluster.Domain}.{cluster.Name}" : $"{cluster.Namespace}/{cluster.Name}";
    }

    /// <summary>
    /// Returns the key of a cluster whose status file names would collide with those of the given cluster. The two clusters have different
    /// workload types. Returns null if no collision is possible. For example, the Prometheus <c>main</c> collides with the etcd cluster
    /// <c>prometheus-main</c>.
    /// </summary>
    internal static ClusterKey? GetCollidingKey(ClusterKey cluster)
    {
        if (cluster.Domain != "etcd")
        {
            return new("etcd", cluster.Namespace, $"{cluster.Domain}-{cluster.Name}");
        }

        if (cluster.Name.Split('-', 2) is not [var domainPrefix, var unprefixedName])
        {
            return null;
        }

        return new ClusterKey(domainPrefix, cluster.Namespace, unprefixedName);
    }
}
