using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>What names the image beside its repository. All of it is left out where the image is tagged as etcd's own are.</summary>
/// <param name="Tag">Null: that of etcd's own images, such as <c>v3.6.17</c>.</param>
/// <param name="Digest">Such as <c>sha256:…</c>; null where the tag is enough.</param>
/// <param name="Path">The folder of etcd's programs in it; null: <see cref="DefaultPath"/>.</param>
public sealed partial record EtcdImage(string? Tag, string? Digest, string? Path)
{
    public const string DefaultPath = "/usr/local/bin";

    public static readonly EtcdImage Own = new(null, null, null);

    /// <summary>The first of Kubernetes' images that are etcd's own (https://github.com/kubernetes/kubernetes/pull/134251).</summary>
    private static readonly EtcdVersion KubernetesHasTools = new(3, 6, 5);

    [JsonIgnore]
    public string Programs => Path ?? DefaultPath;

    /// <summary>The version that an image's tag names; null where it has no tag, or one that names none.</summary>
    /// <param name="image">As containers name it, with or without a digest.</param>
    public static EtcdVersion? VersionOf(string image) => Parse(image).Tag is { } tag ? VersionIn(tag) : null;

    /// <summary>
    /// Returns the program in an image that opens and restores snapshots: etcdutl came with 3.5, and 3.6 took these commands away from
    /// etcdctl. Null where the image has none, since those of registry.k8s.io had etcd and etcdctl alone for long.
    /// </summary>
    /// <param name="version">That the image holds.</param>
    public static string? SnapshotTool(string image, EtcdVersion version)
    {
        var hasOnlyEtcdctl = version < new EtcdVersion(3, 5, 0) || (version < KubernetesHasTools && IsOfKubernetes(Parse(image)));
        if (!hasOnlyEtcdctl)
        {
            return "etcdutl";
        }

        return version < new EtcdVersion(3, 6, 0) ? "etcdctl" : null;
    }

    /// <summary>A mirror may give it any name, but keeps its tag. With a digest there may be none.</summary>
    private static bool IsOfKubernetes((string Repository, string? Tag, string? Digest) image) =>
        image.Repository.EndsWith("k8s.io/etcd", StringComparison.Ordinal) || (image.Tag is { } tag && KubernetesTag().IsMatch(tag));

    /// <summary>The parts of an image as containers name it; null for a tag or a digest that it has not.</summary>
    public static (string Repository, string? Tag, string? Digest) Parse(string image)
    {
        var parts = image.Split('@', 2);
        var tagged = parts[0];
        var digest = parts.Length > 1 ? parts[1] : null;
        var colon = tagged.LastIndexOf(':');

        // A colon before the last slash is a registry's port.
        return colon > tagged.LastIndexOf('/') ? (tagged[..colon], tagged[(colon + 1)..], digest) : (tagged, null, digest);
    }

    /// <summary>
    /// The version in a tag such as <c>v3.6.17</c>, <c>3.6.17-0</c> or <c>3.6.17-debian-12-r0</c>; null where none of etcd 3 begins it.
    /// </summary>
    public static EtcdVersion? VersionIn(string tag) =>
        EtcdVersion.TryParse(tag.TrimStart('v').Split('-', '_')[0], out var version) && version.Major == 3 ? version : null;

    /// <summary>As the images of Kubernetes are tagged, also where somebody mirrors them.</summary>
    [GeneratedRegex(@"\A[0-9]+\.[0-9]+\.[0-9]+-[0-9]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex KubernetesTag();
}
