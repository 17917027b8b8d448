using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Checking;

/// <summary>
/// Redacts secrets from the error messages that a program prints about its configuration. Programs often quote, escape or truncate a
/// rejected value, so quoted, escaped and truncated secrets are also redacted.
/// </summary>
public static partial class SecretMask
{
    public const string Mark = "(secret)";

    /// <summary>
    /// The minimum length of a string that is redacted. A shorter string would match unrelated text in the message, and reveals little
    /// about a secret.
    /// </summary>
    private const int Shortest = 3;

    /// <summary>The character that marks a truncated message.</summary>
    private const char CutOff = '…';

    /// <param name="words">The message, which <see cref="Shorten"/> may have truncated.</param>
    public static string Hide(string words, IReadOnlyCollection<string> secrets)
    {
        // Redact every value in a type mismatch error. A user may have put a secret in the wrong field, and such a secret is not in the
        // list of known secrets.
        words = TypeMismatchValue().Replace(words, Mark);
        var all = secrets.Where(secret => secret.Length >= Shortest).ToList();
        var forms = all.SelectMany(Forms).Where(form => form.Length >= Shortest).Distinct().OrderByDescending(form => form.Length).ToList();
        foreach (var form in forms)
        {
            words = words.Replace(form, Mark, StringComparison.Ordinal);
        }

        words = Quoted().Replace(words, quoted => IsPiece(quoted.Groups["text"].Value, all) ? Mark : quoted.Value);
        return words.EndsWith(CutOff) ? HideAtEnd(words[..^1], all, forms) + CutOff : words;
    }

    /// <summary>
    /// Truncates a long message at a word boundary where possible. <see cref="Hide"/> recognizes only complete URLs, so cutting through a
    /// URL could expose a secret.
    /// </summary>
    public static string Shorten(string words, int length)
    {
        if (words.Length <= length)
        {
            return words;
        }

        var space = words.LastIndexOf(' ', length);
        return words[..(space > length / 2 ? space : length)] + CutOff;
    }

    /// <summary>Redacts the end of a truncated message. The message may end in the middle of a secret or of a quoted value.</summary>
    private static string HideAtEnd(string words, List<string> secrets, List<string> forms)
    {
        var quoted = words.LastIndexOfAny(['"', '\'', '`']) + 1;
        if (quoted > 0 && IsPiece(words[quoted..], secrets))
        {
            return words[..quoted] + Mark;
        }

        var start = forms.Select(form => BeginningAtEnd(words, form)).DefaultIfEmpty(words.Length).Min();
        return start < words.Length ? words[..start] + Mark : words;
    }

    /// <summary>
    /// If the message ends with the first characters of the secret, returns the index where those characters start. Otherwise, returns the
    /// length of the message.
    /// </summary>
    private static int BeginningAtEnd(string words, string secret)
    {
        var beginning = secret[..Shortest];
        var start = words.IndexOf(beginning, StringComparison.Ordinal);
        while (start >= 0 && !secret.AsSpan().StartsWith(words.AsSpan(start), StringComparison.Ordinal))
        {
            start = words.IndexOf(beginning, start + 1, StringComparison.Ordinal);
        }

        return start < 0 ? words.Length : start;
    }

    /// <summary>
    /// Returns the forms in which a secret can appear: plain, escaped once or twice for a log, JSON-encoded and URL-encoded.
    /// </summary>
    private static IEnumerable<string> Forms(string secret)
    {
        foreach (var plain in new[] { secret, secret.Trim() })
        {
            var escaped = Escaped(plain);
            yield return plain;
            yield return escaped;
            yield return Escaped(escaped);
            yield return JsonEncodedText.Encode(plain).ToString();
            yield return Uri.EscapeDataString(plain);
        }
    }

    /// <summary>
    /// Returns whether quoted text is a fragment of a secret. Ignores trailing dots, which programs add when they truncate a value.
    /// </summary>
    private static bool IsPiece(string quoted, List<string> secrets)
    {
        var text = Unescaped(Unescaped(quoted.TrimEnd('.', CutOff)));
        return text.Length >= Shortest && secrets.Exists(secret => secret.Contains(text, StringComparison.Ordinal));
    }

    /// <summary>Escapes text like Go's <c>%q</c> format.</summary>
    private static string Escaped(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var letter in text)
        {
            escaped.Append(
                letter switch
                {
                    '"' => "\\\"",
                    '\\' => "\\\\",
                    '\n' => "\\n",
                    '\r' => "\\r",
                    '\t' => "\\t",
                    < ' ' or '\u007f' => $"\\x{(int)letter:x2}",
                    _ => letter.ToString(),
                }
            );
        }

        return escaped.ToString();
    }

    private static string Unescaped(string text) =>
        Escape()
            .Replace(
                text,
                escape =>
                    escape.Value[1] switch
                    {
                        'n' => "\n",
                        'r' => "\r",
                        't' => "\t",
                        _ => escape.Value[1..],
                    }
            );

    [GeneratedRegex("""\\?(?<quote>["'`])(?<text>(?:(?!\\?\k<quote>)(?:[^\\]|\\.))+)\\?\k<quote>""", RegexOptions.CultureInvariant)]
    private static partial Regex Quoted();

    /// <summary>Matches the value that Go's YAML libraries quote in a type mismatch error.</summary>
    [GeneratedRegex("(?<=cannot unmarshal !!\\w+ `)[^`]+", RegexOptions.CultureInvariant)]
    private static partial Regex TypeMismatchValue();

    [GeneratedRegex("""\\.""", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();
}
