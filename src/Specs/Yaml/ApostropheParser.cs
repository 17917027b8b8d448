using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// YamlDotNet's parser, extended by <c>\'</c> in double quotes. YAML has no such escape, but go-yaml reads it as an apostrophe
/// (scannerc.go), and so do kubectl, Prometheus and Alertmanager. People's rules have it.
/// </summary>
/// <remarks>
/// Only the parser knows what is inside double quotes. So each such backslash is replaced by a placeholder of the same length before the
/// text is parsed, and each scalar then drops it or gets its backslash back.
/// </remarks>
internal sealed class ApostropheParser : IParser
{
    /// <summary>Unicode reserves these 32 characters for use inside programs.</summary>
    private const char FirstPlaceholder = '\uFDD0';
    private const char LastPlaceholder = '\uFDEF';

    private readonly char? _placeholder;
    private readonly Parser _parser;

    public ApostropheParser(string text)
    {
        _placeholder = text.Contains("\\'", StringComparison.Ordinal) ? FindPlaceholder(text) : null;
        var masked = _placeholder is { } placeholder ? Mask(text, placeholder) : text;
        _parser = new(new Scanner(new StringReader(masked), skipComments: true));
    }

    public ParsingEvent? Current { get; private set; }

    public bool MoveNext()
    {
        var hasMore = _parser.MoveNext();
        Current = _parser.Current is Scalar scalar ? Unmask(scalar) : _parser.Current;
        return hasMore;
    }

    /// <summary>Returns a character that the text has neither as it is nor as an escape. Null if it has them all.</summary>
    private static char? FindPlaceholder(string text)
    {
        for (var candidate = FirstPlaceholder; candidate <= LastPlaceholder; candidate++)
        {
            var code = $"{(int)candidate:X4}";
            var isEscaped =
                text.Contains($"\\u{code}", StringComparison.OrdinalIgnoreCase)
                || text.Contains($"\\U0000{code}", StringComparison.OrdinalIgnoreCase);
            if (!isEscaped && !text.Contains(candidate, StringComparison.Ordinal))
            {
                return candidate;
            }
        }

        return null;
    }

    private static string Mask(string text, char placeholder)
    {
        var characters = text.ToCharArray();
        for (var at = 0; at + 1 < characters.Length; at++)
        {
            if (characters[at] != '\\')
            {
                continue;
            }

            if (characters[at + 1] == '\'')
            {
                characters[at] = placeholder;
            }

            // The escaped character begins no escape, even if it is a backslash.
            at++;
        }

        return new(characters);
    }

    private Scalar Unmask(Scalar scalar)
    {
        if (_placeholder is not { } placeholder || !scalar.Value.Contains(placeholder, StringComparison.Ordinal))
        {
            return scalar;
        }

        var value = scalar.Value.Replace($"{placeholder}", scalar.Style == ScalarStyle.DoubleQuoted ? "" : "\\", StringComparison.Ordinal);
        return new(
            scalar.Anchor,
            scalar.Tag,
            value,
            scalar.Style,
            scalar.IsPlainImplicit,
            scalar.IsQuotedImplicit,
            scalar.Start,
            scalar.End,
            scalar.IsKey
        );
    }
}
