using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// The operator's single comment on a pull request. The first line is a hidden marker that lets the operator find the comment again.
/// </summary>
internal sealed partial record PlanComment(string MarkerPrefix, string Text)
{
    /// <summary>The maximum length of the marker line, in characters.</summary>
    public const int MaxMarkerLength = 300;

    public string Digest { get; } = ComputeDigest(Text);

    public string Body => string.Create(CultureInfo.InvariantCulture, $"{MarkerPrefix} digest={Digest} -->\n{Text}");

    /// <summary>
    /// Returns the start of the hidden marker, which contains the operator ID and the repository name. These two values need no escaping,
    /// because they cannot contain characters that would close the HTML comment.
    /// </summary>
    public static string GetMarkerPrefix(string operatorId, string repository) =>
        $"<!-- gitops-operator:v1 id={operatorId} repository={repository}";

    /// <summary>
    /// Returns the digest of a published comment. Returns null if the text does not match the digest in the marker, for example after a
    /// user edited the comment.
    /// </summary>
    public static string? FindValidDigest(string prefix, string body)
    {
        var text = body.ReplaceLineEndings("\n");
        if (!text.StartsWith(prefix, StringComparison.Ordinal))
        {
            return null;
        }

        var marker = MarkerRegex().Match(text[prefix.Length..]);
        if (!marker.Success)
        {
            return null;
        }

        var markerDigest = marker.Groups[1].Value;
        var textAfterMarker = text[(prefix.Length + marker.Length)..];
        return ComputeDigest(textAfterMarker) == markerDigest ? markerDigest : null;
    }

    public static string GetTextAfterMarker(string body)
    {
        var text = body.ReplaceLineEndings("\n");
        return text[(text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
    }

    private static string ComputeDigest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(WithoutVolatileParts(text))))[..32];

    /// <summary>Removes the observation time and the series counts, because a change in them alone does not justify an update.</summary>
    private static string WithoutVolatileParts(string text) => PreviewMarkdown.RemoveCounts(TimestampRegex().Replace(text, "")).TrimEnd();

    [GeneratedRegex($"^{ReviewMarkdown.ObservationTimePrefix}.*$", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex TimestampRegex();

    [GeneratedRegex(@"\A digest=([0-9a-f]{32}) -->\n", RegexOptions.CultureInvariant)]
    private static partial Regex MarkerRegex();
}
