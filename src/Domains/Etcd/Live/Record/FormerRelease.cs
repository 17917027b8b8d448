using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>The etcd release that a cluster's members ran before a downgrade to an older minor release.</summary>
public sealed record FormerRelease(
    [property: JsonPropertyName("Version")] EtcdVersion Version,
    [property: JsonPropertyName("ImageRepository")] string ImageRepository,
    [property: JsonPropertyName("ImageDetails")] EtcdImage? ImageDetails,
    [property: JsonPropertyName("Options")] EtcdOptions Options
)
{
    public static FormerRelease FromSpec(EtcdSpec spec) => new(spec.Version, spec.ImageRepository, spec.ImageDetails, spec.Options);

    public EtcdSpec ApplyTo(EtcdSpec spec) =>
        spec with
        {
            Version = Version,
            ImageRepository = ImageRepository,
            ImageDetails = ImageDetails,
            Options = Options,
        };
}
