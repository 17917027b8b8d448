using System.Text;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>
/// The keys that a permission covers: a single key, or a range that excludes its end
/// (https://etcd.io/docs/latest/learning/api/#key-ranges). Keys are byte strings. Backslashes and bytes other than printable ASCII are
/// escaped as <c>\x</c> followed by two hexadecimal digits.
/// </summary>
/// <param name="End">The exclusive end of the range. It is empty for a single key and <c>\x00</c> for an unbounded range.</param>
public readonly partial record struct KeyRange(
    [property: JsonPropertyName("Key")] string Key,
    [property: JsonPropertyName("End")] string End
)
{
    private const string Zero = @"\x00";

    public static readonly KeyRange All = new(Zero, Zero);

    /// <summary>
    /// The key prefix that defines the range. The prefix is empty if the range covers all keys. Null if no prefix describes the range.
    /// </summary>
    [JsonIgnore]
    public string? Prefix
    {
        get
        {
            if (this == All)
            {
                return "";
            }

            var isPrefixRange = Key.Length > 0 && End == Escape(GetPrefixEnd(ToBytes(Key)));
            return isPrefixRange ? ToText(Key) : null;
        }
    }

    /// <summary>The range as shown in messages: <c>/orders/*</c>, <c>/a</c> or <c>/a to /b</c>.</summary>
    [JsonIgnore]
    public string Display
    {
        get
        {
            if (Prefix is { } prefix)
            {
                return $"{prefix}*";
            }

            return End.Length == 0 ? Key : $"{Key} to {End}";
        }
    }

    public bool Contains(KeyRange other)
    {
        static int Compare(string left, string right) => ToBytes(left).AsSpan().SequenceCompareTo(ToBytes(right));

        // A single key ends before the same key with a zero byte appended. A zero byte alone means that the range has no end.
        var (end, otherEnd) = (End.Length == 0 ? Key + Zero : End, other.End.Length == 0 ? other.Key + Zero : other.End);
        return Compare(Key, other.Key) <= 0 && (end == Zero || (otherEnd != Zero && Compare(otherEnd, end) <= 0));
    }

    public static KeyRange FromKey(string key) => new(Escape(Encoding.UTF8.GetBytes(key)), "");

    public static KeyRange FromBounds(string first, string end) =>
        new(Escape(Encoding.UTF8.GetBytes(first)), Escape(Encoding.UTF8.GetBytes(end)));

    public static KeyRange FromPrefix(string prefix) =>
        prefix.Length == 0 ? All : new(Escape(Encoding.UTF8.GetBytes(prefix)), Escape(GetPrefixEnd(Encoding.UTF8.GetBytes(prefix))));

    public static KeyRange FromPrefix(ReadOnlySpan<byte> prefix) => new(Escape(prefix), Escape(GetPrefixEnd(prefix.ToArray())));

    public static KeyRange FromBytes(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) => new(Escape(key), Escape(end));

    /// <summary>Decodes the escaped format of <see cref="Key"/> and <see cref="End"/> into bytes.</summary>
    public static byte[] ToBytes(string escapedKey)
    {
        const string EscapePrefix = @"\x";
        const int HexDigitCount = 2;
        var bytes = new List<byte>(escapedKey.Length);
        var position = 0;
        while (position < escapedKey.Length)
        {
            if (escapedKey[position] == '\\')
            {
                var hexDigits = escapedKey.AsSpan(position + EscapePrefix.Length, HexDigitCount);
                bytes.Add(byte.Parse(hexDigits, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
                position += EscapePrefix.Length + HexDigitCount;
            }
            else
            {
                bytes.Add((byte)escapedKey[position]);
                position++;
            }
        }

        return [.. bytes];
    }

    public static bool IsEscaped(string? text) => text is not null && EscapedKeyRegex().IsMatch(text);

    /// <summary>Decodes an escaped key into the text that appears in a manifest.</summary>
    public static string ToText(string escaped) => Encoding.UTF8.GetString(ToBytes(escaped));

    private static byte[] GetPrefixEnd(byte[] prefix)
    {
        var lastIncrementableIndex = Array.FindLastIndex(prefix, octet => octet < byte.MaxValue);
        if (lastIncrementableIndex < 0)
        {
            const byte UnboundedRangeEnd = 0;
            return [UnboundedRangeEnd];
        }

        var incrementedByte = (byte)(prefix[lastIncrementableIndex] + 1);
        return [.. prefix[..lastIncrementableIndex], incrementedByte];
    }

    [GeneratedRegex(@"\A(?:[\x20-\x5b\x5d-\x7e]|\\x[0-9a-f]{2})*\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex EscapedKeyRegex();

    private static string Escape(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        foreach (var octet in bytes)
        {
            var isPrintableAscii = octet is >= (byte)' ' and <= (byte)'~';
            if (isPrintableAscii && octet != (byte)'\\')
            {
                text.Append((char)octet);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"\\x{octet:x2}");
            }
        }

        return text.ToString();
    }
}
