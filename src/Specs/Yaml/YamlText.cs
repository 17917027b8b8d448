using System.Buffers;
using System.Text;
using System.Text.Unicode;
using YamlDotNet.Core;

namespace GitOpsOperator.Specs.Yaml;

public static class YamlText
{
    public static string? Decode(ReadOnlySpan<byte> bytes, out int badOffset)
    {
        badOffset = 0;
        if (bytes.StartsWith("\uFEFF"u8))
        {
            bytes = bytes[3..];
            badOffset = 3;
        }

        var characters = new char[bytes.Length];
        var status = Utf8.ToUtf16(bytes, characters, out var bytesRead, out var charsWritten, replaceInvalidSequences: false);
        if (status == OperationStatus.Done)
        {
            return new(characters, 0, charsWritten);
        }

        badOffset += bytesRead;
        return null;
    }

    public static SourceLocation GetLocation(string path, ReadOnlySpan<byte> bytes, int offset)
    {
        var before = bytes[..offset];
        var line = before[(before.LastIndexOf((byte)'\n') + 1)..];
        return new(path, before.Count((byte)'\n') + 1, Encoding.UTF8.GetCharCount(line) + 1);
    }

    /// <summary>
    /// Returns the index of the first forbidden or misleading character, or -1. For example, YAML 1.1 treats U+0085, U+2028 and U+2029 as
    /// line breaks, but editors do not. A reviewer would see one line where the parser reads two.
    /// </summary>
    public static int FindHiddenCharacter(ReadOnlySpan<char> text) => text.IndexOfAny(HiddenCharacters);

    /// <summary>Returns the position of the first tab that is used for indentation, or null.</summary>
    public static Mark? FindIndentingTab(ReadOnlySpan<char> text)
    {
        var lineNumber = 0;
        foreach (var line in text.EnumerateLines())
        {
            lineNumber++;
            if (line.IndexOfAnyExcept(' ') is >= 0 and var indent && line[indent] == '\t')
            {
                return new(0, lineNumber, indent + 1);
            }
        }

        return null;
    }

    private static readonly SearchValues<char> HiddenCharacters = SearchValues.Create([
        .. Enumerable.Range(0, 0x20).Select(code => (char)code).Except(['\t', '\n', '\r']),
        .. Enumerable.Range(0x7F, 0x21).Select(code => (char)code),
        '\u2028',
        '\u2029',
        '\u202A',
        '\u202B',
        '\u202C',
        '\u202D',
        '\u202E',
        '\u2066',
        '\u2067',
        '\u2068',
        '\u2069',
        '\uFEFF',
        '\uFFFE',
        '\uFFFF',
    ]);
}
