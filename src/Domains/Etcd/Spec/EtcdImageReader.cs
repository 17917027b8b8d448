using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.version</c> and <c>spec.image</c>: which etcd the members run.</summary>
internal static partial class EtcdImageReader
{
    /// <summary>Characters that a repository and a path of an image may have; tags and digests are shorter by their patterns.</summary>
    private const int LongestImagePart = 255;
    private const string ImageAllowed = "give registry and path without tag or digest, such as " + EtcdSpec.DefaultImageRepository;
    private static readonly string TagAllowed =
        $"give a tag such as {EtcdReleases.Recommended}-0, or leave it out for that of etcd's own images";
    private const string DigestAllowed = "give the digest of an image, such as sha256: and 64 hexadecimal digits";
    private const string PathAllowed =
        "give the folder of etcd, etcdctl and etcdutl in the image, such as /opt/bitnami/etcd/bin; it is "
        + EtcdImage.DefaultPath
        + " where it is left out";
    private static readonly string VersionAllowed = $"give a release of etcd in three numbers, such as {EtcdReleases.Recommended}";

    public static EtcdVersion? ReadVersion(Fields spec)
    {
        if (spec.NumberOrText("version", VersionAllowed) is not { } text)
        {
            spec.Require("version", VersionAllowed);
            return null;
        }

        if (!EtcdVersion.TryParse(text, out var version))
        {
            spec.Error("version", $"{Shown.Quoted(text)} is no release of etcd; {VersionAllowed}", EtcdRules.EtcdVersionFormat);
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

    public static (string? Repository, EtcdImage? Details) Read(Fields spec, EtcdVersion? version)
    {
        if (spec.Nested("image", "give a mapping with a repository") is not { } image)
        {
            return (null, null);
        }

        var repository = image.Text("repository", ImageAllowed);
        if (repository is not null && (repository.Length > LongestImagePart || !ImageName().IsMatch(repository)))
        {
            var hint =
                repository.Contains('@', StringComparison.Ordinal) ? "its digest is spec.image.digest; "
                : repository.LastIndexOf(':') > repository.LastIndexOf('/')
                    ? "its tag is spec.version, or spec.image.tag where etcd's own are tagged otherwise; "
                : "";
            image.Error(
                "repository",
                $"{Shown.Quoted(repository)} is no image repository; {hint}{ImageAllowed}",
                EtcdRules.ImageRepository
            );
        }

        var details = new EtcdImage(
            Matching(image, "tag", TagAllowed, ImageTag()),
            Matching(image, "digest", DigestAllowed, ImageDigest()),
            Matching(image, "path", PathAllowed, AbsolutePath())
        );
        if (version is { } wanted && details.Tag is { } tag && EtcdImage.VersionIn(tag) is { } named && named != wanted)
        {
            image.Error(
                "tag",
                $"{Shown.Quoted(tag)} names etcd {named}, and spec.version, by which upgrades are planned, is {wanted}; give one in both",
                EtcdRules.ImageVersion
            );
        }

        image.Close(EtcdWordsOfOthers.Here);
        return (repository, details == EtcdImage.Own ? null : details);
    }

    private static string? Matching(Fields fields, string name, string allowed, Regex pattern) =>
        fields.NumberOrText(
            name,
            allowed,
            text => text.Length <= LongestImagePart && pattern.IsMatch(text),
            "is none",
            EtcdRules.ImageRepository
        );

    [GeneratedRegex(
        @"\A(?:(?:localhost|[a-z0-9](?:[-a-z0-9]*[a-z0-9])?(?:\.[a-z0-9](?:[-a-z0-9]*[a-z0-9])?)*)(?::[0-9]{1,5})?/)?"
            + @"[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*(?:/[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*)*\z",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    )]
    private static partial Regex ImageName();

    [GeneratedRegex(@"\A[A-Za-z0-9_][-A-Za-z0-9_.]{0,127}\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex ImageTag();

    [GeneratedRegex(@"\Asha256:[0-9a-f]{64}\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex ImageDigest();

    [GeneratedRegex(@"\A(?:/[-A-Za-z0-9_.]+)+\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex AbsolutePath();
}
