using System.Net;
using System.Text.Json;

namespace GitOpsOperator.Sync.Forges;

/// <summary>An unparsed HTTP response from a Git provider.</summary>
/// <param name="Links">The <c>Link</c> header (RFC 8288), or an empty string if the header is absent.</param>
internal sealed partial record ForgeResponse(HttpStatusCode Status, byte[] Body, string Links, Redaction Redaction)
{
    /// <summary>The provider's error message with secrets redacted, or an empty string if the body contains no message.</summary>
    public string ErrorMessage
    {
        get
        {
            try
            {
                using var document = JsonDocument.Parse(Body);
                var root = document.RootElement;
                if (root.ValueKind != JsonValueKind.Object)
                {
                    return "";
                }

                var hasMessage = root.TryGetProperty("message", out var message) || root.TryGetProperty("error", out message);
                if (!hasMessage)
                {
                    return "";
                }

                var messageText = message.ValueKind == JsonValueKind.String ? message.GetString()! : message.GetRawText();
                return Redaction.Redact(messageText);
            }
            catch (JsonException)
            {
                // The body is probably a proxy's error page, so report only the status code.
                return "";
            }
        }
    }

    /// <summary>
    /// The query string of the next page, or null on the last page. The host and path in the <c>Link</c> header are ignored, because a
    /// server behind a proxy may not know its public address.
    /// </summary>
    public string? NextPageQuery => NextLinkPattern().Match(Links) is { Success: true } next ? next.Groups[1].Value : null;

    /// <summary>The number of the last page, or null if the <c>Link</c> header has no such link.</summary>
    public int? LastPage =>
        LastLinkPattern().Match(Links) is { Success: true } last ? int.Parse(last.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(
        """<[^>]*[?&]page=([0-9]{1,9})\b[^>]*>\s*;[^,]*\brel="?last\b""",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase
    )]
    private static partial Regex LastLinkPattern();

    [GeneratedRegex("""<[^>?]*\?([^>]*)>\s*;[^,]*\brel="?next\b""", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex NextLinkPattern();
}
