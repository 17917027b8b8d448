using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// The configuration and the files that it names: templates, certificates. They lie in one Secret, which a kubelet brings up to date as a
/// whole.
/// </summary>
/// <param name="Text">Its first line names the digest of the other files, so that a change of one of them is another configuration.</param>
public sealed record ConfigurationFiles(string Text, ImmutableSortedDictionary<string, string> Others) : ServerFiles
{
    /// <summary>The folder of these files in a pod. Upstream's pods keep the templates of the base Secret there, too.</summary>
    public const string Folder = "/etc/alertmanager/config";

    /// <summary>Name of the configuration among them.</summary>
    public const string ConfigurationKey = "alertmanager.yaml";

    /// <summary>Every file by its name, the configuration among them.</summary>
    public IEnumerable<KeyValuePair<string, string>> All => Others.Append(new(ConfigurationKey, Text));

    /// <summary>
    /// The AlertmanagerConfigs that it is made of, by <c>NAMESPACE/NAME</c>. Null where an earlier release has written it down.
    /// </summary>
    public ImmutableSortedDictionary<string, ConfigSource>? Sources { get; init; }

    /// <summary>The spec of the Alertmanager that it is made for. Null where an earlier release has written it down.</summary>
    public SpecNode? Spec { get; init; }

    public override string Digest { get; } = DigestOf(Text);

    /// <summary>
    /// What a process that has loaded the text shows as <c>alertmanager_config_hash</c>: 48 bits of its MD5, as a number
    /// (config/coordinator.go of Alertmanager).
    /// </summary>
    public long LoadedHash { get; } = HashOf(Encoding.UTF8.GetBytes(Text));

    public static ConfigurationFiles Create(string configuration, IEnumerable<KeyValuePair<string, string>> others)
    {
        var files = others.ToImmutableSortedDictionary(StringComparer.Ordinal);
        var digest = ContentDigest.Compute(files.SelectMany(file => new[] { file.Key, file.Value }));
        return new($"# files {digest}\n{configuration}", files);
    }

    public static string DigestOf(string text) => ContentDigest.Compute([text]);

    public bool Equals(ConfigurationFiles? other) => other is not null && Text == other.Text;

    public override int GetHashCode() => Digest.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Digest;

    /// <summary>As <see cref="LoadedHash"/>, of a file.</summary>
    public static long HashOf(byte[] text)
    {
#pragma warning disable CA5351 // It is Alertmanager's choice, and protects nothing.
        var hash = MD5.HashData(text);
#pragma warning restore CA5351
        return long.Parse(Convert.ToHexString([.. hash.Take(6).Reverse()]), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }
}
