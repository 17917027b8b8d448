using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace GitOpsOperator.Demo;

/// <summary>The fields that the demo reads from a cluster's YAML drift report on the status branch.</summary>
internal sealed class DriftFile
{
    public IList<Entry> Drifts { get; set; } = [];

    public static DriftFile Parse(string yaml) =>
        new DeserializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .IgnoreUnmatchedProperties()
            .Build()
            .Deserialize<DriftFile>(yaml);

    internal sealed class Entry
    {
        public string Path { get; set; } = "";

        public string ChangedBy { get; set; } = "";

        /// <summary>The time when the operator corrected the difference, or null if the difference still exists.</summary>
        public string? CuredAt { get; set; }
    }
}
