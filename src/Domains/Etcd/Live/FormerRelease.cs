using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>What the members of a cluster ran before it goes back to an older minor release.</summary>
public sealed record FormerRelease(EtcdVersion Version, string ImageRepository, EtcdImage? ImageDetails, EtcdOptions Options)
{
    public static FormerRelease FromSpec(EtcdSpec spec) => new(spec.Version, spec.ImageRepository, spec.ImageDetails, spec.Options);

    /// <summary>A document with the release in the place of its own, and the options that go with it.</summary>
    public EtcdSpec In(EtcdSpec spec) =>
        spec with
        {
            Version = Version,
            ImageRepository = ImageRepository,
            ImageDetails = ImageDetails,
            Options = Options,
        };
}
