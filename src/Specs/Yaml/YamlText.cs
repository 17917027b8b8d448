using System.Buffers;
using System.Text.Unicode;
using YamlDotNet.Core;

namespace GitOpsOperator.Specs.Yaml;

public static class YamlText
{
    /// <summary>Decodes a file as kubectl, Kustomize and Helm do: UTF-8, unless a byte order mark names another encoding.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes.ToArray()));
        return reader.ReadToEnd();
    }

    public static string? DecodeUtf8(ReadOnlySpan<byte> bytes, out int invalidByteOffset)
    {
        var byteOrderMark = "\uFEFF"u8;
        var contentOffset = bytes.StartsWith(byteOrderMark) ? byteOrderMark.Length : 0;
        var content = bytes[contentOffset..];
        var characters = new char[content.Length];
        var status = Utf8.ToUtf16(content, characters, out var bytesRead, out var charsWritten, replaceInvalidSequences: false);
        if (status != OperationStatus.Done)
        {
            invalidByteOffset = contentOffset + bytesRead;
            return null;
        }

        invalidByteOffset = contentOffset;
        return new(characters, startIndex: 0, charsWritten);
    }

    public static SourceLocation GetLocation(string path, ReadOnlySpan<byte> bytes, int offset)
    {
        var precedingBytes = bytes[..offset];
        var lineStart = precedingBytes.LastIndexOf((byte)'\n') + 1;
        var lineNumber = precedingBytes.Count((byte)'\n') + 1;
        var column = Encoding.UTF8.GetCharCount(precedingBytes[lineStart..]) + 1;
        return new(path, lineNumber, column);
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
            var indentLength = line.IndexOfAnyExcept(' ');
            if (indentLength >= 0 && line[indentLength] == '\t')
            {
                return new(index: 0, lineNumber, column: indentLength + 1);
            }
        }

        return null;
    }

    /// <summary>Line numbers start at 1, and both ends of the range are inclusive.</summary>
    internal static List<NumberedLine> ListLinesInRange(string text, int firstLineNumber, int lastLineNumber)
    {
        var lines = new List<NumberedLine>();
        var lineNumber = 0;
        foreach (var line in text.EnumerateLines())
        {
            lineNumber++;
            if (lineNumber > lastLineNumber)
            {
                break;
            }

            if (lineNumber >= firstLineNumber)
            {
                lines.Add(new(lineNumber, line.ToString()));
            }
        }

        return lines;
    }

    internal readonly record struct NumberedLine(int Number, string Text);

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
