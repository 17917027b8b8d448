using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// The Alertmanager configuration and the templates and certificates that it references. All files are stored in one Secret, which the
/// kubelet updates atomically.
/// </summary>
/// <param name="Text">
/// The configuration. Its first line contains the digest of the other files and of the mounted templates, so the text changes whenever
/// any of them changes.
/// </param>
public sealed record ConfigurationFiles(string Text, ImmutableSortedDictionary<string, string> OtherFiles) : ServerFiles
{
    /// <summary>
    /// The directory of these files in the pod. prometheus-operator mounts the templates of the base configuration in the same directory.
    /// </summary>
    public const string Folder = "/etc/alertmanager/config";

    public const string ConfigurationKey = "alertmanager.yaml";

    public IEnumerable<KeyValuePair<string, string>> All => OtherFiles.Append(new(ConfigurationKey, Text));

    /// <summary>
    /// The merged AlertmanagerConfigs, keyed by <c>NAMESPACE/NAME</c>. Null if the list was not stored with this configuration, as in older
    /// operator releases.
    /// </summary>
    public ImmutableSortedDictionary<string, ConfigSource>? Sources { get; init; }

    /// <summary>
    /// The Alertmanager spec for which the configuration was rendered. Null if the spec was not stored with this configuration, as in older
    /// operator releases.
    /// </summary>
    public SpecNode? Spec { get; init; }

    public override string Digest { get; } = ComputeDigest(Text);

    public override IEnumerable<string> ListDuties()
    {
        var root = RouteNode.ReadRoot(ConfigParser.Parse(Text));
        if (root?.SelfAndDescendants.Any(route => route.Receiver.HasIntegrations) == true)
        {
            yield return "no route sends notifications after this change";
        }

        if (root?.Receiver.HasIntegrations == true)
        {
            yield return "alerts that match no child route are discarded after this change";
        }
    }

    /// <summary>
    /// The value of the <c>alertmanager_config_hash</c> metric after Alertmanager loads this text. The value is 48 bits of the text's MD5
    /// hash, read as a number (see config/coordinator.go in Alertmanager).
    /// </summary>
    public long LoadedHash { get; } = ComputeLoadedHash(Encoding.UTF8.GetBytes(Text));

    /// <summary>The templates that the pods load from users' ConfigMaps and Secrets. They are not stored with the configuration.</summary>
    internal ImmutableArray<MountedTemplate> Templates { get; private init; } = [];

    public static ConfigurationFiles Create(string configuration, IEnumerable<KeyValuePair<string, string>> otherFiles) =>
        Create(configuration, otherFiles, []);

    internal static ConfigurationFiles Create(
        string configuration,
        IEnumerable<KeyValuePair<string, string>> otherFiles,
        ImmutableArray<MountedTemplate> templates
    )
    {
        var files = otherFiles.ToImmutableSortedDictionary(StringComparer.Ordinal);
        var digest = ContentDigest.Compute([
            .. files.SelectMany(file => new[] { file.Key, file.Value }),
            .. templates.SelectMany(template => new[] { template.Path, template.Text }),
        ]);
        return new($"# files {digest}\n{configuration}", files) { Templates = templates };
    }

    public static string ComputeDigest(string text) => ContentDigest.Compute([text]);

    public ImmutableSortedSet<string> ListReceivers()
    {
        var root = ConfigParser.Parse(Text) as ConfigMapping;
        if (root?["receivers"] is not ConfigSequence receivers)
        {
            return [];
        }

        var receiverNames = receivers.OfType<ConfigMapping>().Select(receiver => (receiver["name"] as ConfigScalar)?.Text ?? "");
        return receiverNames.ToImmutableSortedSet(StringComparer.Ordinal);
    }

    public bool Equals(ConfigurationFiles? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => Digest.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Digest;

    public static long ComputeLoadedHash(byte[] text)
    {
#pragma warning disable CA5351 // Alertmanager uses MD5 for this metric. The hash has no security purpose.
        var hash = MD5.HashData(text);
#pragma warning restore CA5351
        const int MetricByteCount = 6;
        var littleEndianBytes = hash.Take(MetricByteCount);
        var hexDigits = Convert.ToHexString([.. littleEndianBytes.Reverse()]);
        return long.Parse(hexDigits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }
}
