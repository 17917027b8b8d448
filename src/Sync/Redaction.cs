using System.Text.Json;

namespace GitOpsOperator.Sync;

/// <summary>
/// Removes secrets from external text, such as messages from a library, a server or a child process. Each error message is redacted once,
/// when this assembly first receives the message. All other code can then use the message safely.
/// </summary>
internal sealed partial class Redaction
{
    public const string Mark = "(redacted)";

    private const int MaxMessageLength = 600;

    private readonly string[] _secrets;

    /// <param name="username">The username, which is needed because basic authentication encodes it together with the token.</param>
    public Redaction(string username, string? token)
    {
        // A token of one or two characters is not a real secret, and redacting it would make the text unreadable.
        _secrets = token is not { Length: > 2 }
            ? []
            : [.. ListEncodings(username, token).Distinct(StringComparer.Ordinal).OrderByDescending(form => form.Length)];
    }

    public static Redaction WithoutSecret { get; } = new("", null);

    public string Redact(string text)
    {
        foreach (var secret in _secrets)
        {
            text = text.Replace(secret, Mark, StringComparison.OrdinalIgnoreCase);
        }

        return Sanitize(UserInfoPattern().Replace(text, $"${{scheme}}{Mark}@"));
    }

    /// <summary>Converts text to a single line without control characters, truncated to the maximum message length.</summary>
    public static string Sanitize(string text)
    {
        var line = new StringBuilder(Math.Min(text.Length, MaxMessageLength));
        foreach (var rune in text.EnumerateRunes())
        {
            if (line.Length >= MaxMessageLength)
            {
                return line.Append('…').ToString();
            }

            line.Append(IsUnsafe(rune) ? " " : rune.ToString());
        }

        return line.ToString().Trim();
    }

    // Unicode format characters include the bidirectional controls. A server could use those controls to disguise the content of a message.
    private static bool IsUnsafe(Rune rune) =>
        Rune.IsControl(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    private static IEnumerable<string> ListEncodings(string username, string token)
    {
        yield return token;
        yield return Uri.EscapeDataString(token);
        yield return JsonEncodedText.Encode(token).Value;
        foreach (var secret in (string[])[$"{username}:{token}", token])
        {
            // Omit the Base64 padding, so that the encoded secret is found regardless of how it is padded in the text.
            yield return Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)).TrimEnd('=');
        }
    }

    [GeneratedRegex(@"(?<scheme>[A-Za-z][A-Za-z0-9+.-]*://)[^/@\s]+@", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex UserInfoPattern();
}
