using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// Validators for the string formats that <c>fields.txt</c> refers to. This class defines the suggested fix for an invalid value only if
/// the suggestion must be computed.
/// </summary>
internal static partial class EtcdFormats
{
    /// <summary>
    /// The maximum length of an image repository or path. Tags and digests have lower limits, which their regular expressions enforce.
    /// </summary>
    private const int MaxImagePartLength = 255;

    private const int MaxKeyLength = 1024;

    public static readonly ImmutableArray<TextFormat> All =
    [
        Create("release", text => EtcdVersion.TryParse(text, out _)) with
        {
            Advice = $"specify a full etcd version, such as {EtcdReleases.Recommended}",
            AllowsNumbers = true,
        },
        ImageFormats.Repository,
        ImageFormats.Tag with
        {
            Advice = $"specify a tag such as {EtcdReleases.Recommended}-0, or omit the field to use the official etcd tag",
        },
        ImageFormats.Digest,
        Create("folder", text => IsValidImagePart(text, AbsolutePathRegex())) with
        {
            AllowsNumbers = true,
        },
        ICertificateSettings.RotateFormat,
        SecretKeyFormat.Format,
        Create("account", text => AccountRegex().IsMatch(text)),
        Create("key", text => text.Length <= MaxKeyLength) with
        {
            Explain = (_, _) => $"must be at most {MaxKeyLength} characters long",
        },
        .. BackupFields.Formats,
    ];

    private static TextFormat Create(string name, Func<string, bool> isValid) => new(name, isValid, Advice: "");

    private static bool IsValidImagePart(string text, Regex pattern) => text.Length <= MaxImagePartLength && pattern.IsMatch(text);

    [GeneratedRegex(@"\A(?:/[-A-Za-z0-9_.]+)+\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex AbsolutePathRegex();

    /// <summary>Matches a user or role name. A user name must be valid both in a Secret name and as a certificate's common name.</summary>
    [GeneratedRegex(@"\A[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex AccountRegex();
}
