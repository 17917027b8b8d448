using System.Globalization;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// The keys that a permission is for, as etcd has them: one key, or all from the first up to the end, which is not among them
/// (https://etcd.io/docs/latest/learning/api/#key-ranges). Keys are bytes: one that is no printable ASCII is written <c>\x</c> and two
/// digits, and so is a backslash.
/// </summary>
/// <param name="End">Empty for one key; <c>\x00</c> where there is no end.</param>
public readonly partial record struct KeyRange(string Key, string End)
{
    private const string Zero = @"\x00";

    /// <summary>Every key that there is.</summary>
    public static readonly KeyRange All = new(Zero, Zero);

    /// <summary>What all its keys begin with; null where that is not what it is. Empty for all keys.</summary>
    [JsonIgnore]
    public string? Prefix
    {
        get
        {
            if (this == All)
            {
                return "";
            }

            return Key.Length > 0 && End == Written(AfterPrefix(Bytes(Key))) ? Text(Key) : null;
        }
    }

    /// <summary>For people: <c>/orders/*</c>, <c>/a</c> or <c>/a to /b</c>.</summary>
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

    public static KeyRange FromKey(string key) => new(Written(Encoding.UTF8.GetBytes(key)), "");

    public static KeyRange Between(string first, string end) =>
        new(Written(Encoding.UTF8.GetBytes(first)), Written(Encoding.UTF8.GetBytes(end)));

    public static KeyRange Below(string prefix) =>
        prefix.Length == 0 ? All : new(Written(Encoding.UTF8.GetBytes(prefix)), Written(AfterPrefix(Encoding.UTF8.GetBytes(prefix))));

    public static KeyRange Below(ReadOnlySpan<byte> prefix) => new(Written(prefix), Written(AfterPrefix(prefix.ToArray())));

    public static KeyRange FromBytes(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) => new(Written(key), Written(end));

    /// <summary>The bytes of what is written as <see cref="Key"/> and <see cref="End"/> are.</summary>
    public static byte[] Bytes(string written)
    {
        var bytes = new List<byte>(written.Length);
        for (var at = 0; at < written.Length; at++)
        {
            if (written[at] == '\\')
            {
                bytes.Add(byte.Parse(written.AsSpan(at + 2, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
                at += 3;
            }
            else
            {
                bytes.Add((byte)written[at]);
            }
        }

        return [.. bytes];
    }

    /// <summary>Whether a text is written as <see cref="Key"/> and <see cref="End"/> are.</summary>
    public static bool IsWritten(string? text) => text is not null && Form().IsMatch(text);

    /// <summary>As a document has it.</summary>
    public static string Text(string written) => Encoding.UTF8.GetString(Bytes(written));

    /// <summary>The first key that does not begin with the prefix: its last byte is one more.</summary>
    private static byte[] AfterPrefix(byte[] prefix)
    {
        var last = Array.FindLastIndex(prefix, one => one < byte.MaxValue);
        return last < 0 ? [0] : [.. prefix[..last], (byte)(prefix[last] + 1)];
    }

    [GeneratedRegex(@"\A(?:[\x20-\x5b\x5d-\x7e]|\\x[0-9a-f]{2})*\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex Form();

    private static string Written(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        foreach (var one in bytes)
        {
            _ = one is > 0x1f and < 0x7f and not (byte)'\\'
                ? text.Append((char)one)
                : text.Append(CultureInfo.InvariantCulture, $"\\x{one:x2}");
        }

        return text.ToString();
    }
}
