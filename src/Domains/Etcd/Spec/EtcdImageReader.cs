using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.version</c> and <c>spec.image</c>.</summary>
internal static class EtcdImageReader
{
    public static EtcdVersion? ReadVersion(SpecSection spec)
    {
        if (spec["version"].Text is not { } text || !EtcdVersion.TryParse(text, out var version))
        {
            return null;
        }

        if (EtcdReleases.Find(version) is not { } release)
        {
            var known = string.Join(", ", EtcdReleases.Known.Select(r => $"{r.Major}.{r.Minor}"));
            var reason =
                version < new EtcdVersion(3, 4, 0)
                    ? "has no learners, without which a new member may cost the quorum"
                    : "is not known to this release of the operator";
            spec.Error(
                "version",
                $"etcd {version.Major}.{version.Minor} {reason}; give a release of one of {known}, such as {EtcdReleases.Recommended}",
                EtcdRules.EtcdRelease
            );
        }
        else if (EtcdReleases.WithdrawalOf(version) is { } withdrawal)
        {
            spec.Error("version", $"etcd {version} is not to be used: {withdrawal}; give {release.Latest}", EtcdRules.EtcdRelease);
        }
        else if (version > release.Latest)
        {
            spec.Warn(
                "version",
                $"{version} was not out when this release of the operator was, {release.Latest} being the last; without such a release no "
                    + "member starts",
                EtcdRules.EtcdRelease
            );
        }

        return version;
    }

    public static (string? Repository, EtcdImage? Details) Read(SpecSection spec, EtcdVersion? version)
    {
        if (spec.GetSection("image") is not { } image)
        {
            return (null, null);
        }

        var details = new EtcdImage(image["tag"].Text, image["digest"].Text, image["path"].Text);
        if (version is { } wanted && details.Tag is { } tag && EtcdImage.VersionIn(tag) is { } named && named != wanted)
        {
            image.Error(
                "tag",
                $"{Shown.Quoted(tag)} names etcd {named}, and spec.version, by which upgrades are planned, is {wanted}; give one in both",
                EtcdRules.ImageVersion
            );
        }

        return (image["repository"].Text, details == EtcdImage.Own ? null : details);
    }
}
