using System.Collections.Frozen;
using System.Globalization;

namespace GitOpsOperator.Sandbox.Api.Protobuf;

/// <summary>Describes one field of a protobuf message.</summary>
/// <param name="Name">The field's name in JSON.</param>
/// <param name="Type">The name of a scalar type or message type.</param>
/// <param name="ZeroCounts">Whether a zero value is significant. If false, zero means that the Go client omitted the field.</param>
internal sealed record MessageField(string Name, string Type, bool IsList, bool IsMap, bool ZeroCounts);

/// <summary>
/// A Kubernetes protobuf message type. The types come from a table that scripts/protobuf-fields.sh generates from the Kubernetes sources.
/// </summary>
internal sealed record MessageType(string Name, IReadOnlyDictionary<int, MessageField> Fields)
{
    private static readonly Lazy<FrozenDictionary<string, MessageType>> Known = new(() =>
        Lines().Select(Read).ToFrozenDictionary(type => type.Name, StringComparer.Ordinal)
    );

    /// <summary>Finds a message type by name. Returns null for a scalar type.</summary>
    public static MessageType? Find(string name) => Known.Value.GetValueOrDefault(name);

    /// <summary>Finds the message type for a kind. Returns null if the table does not contain the kind.</summary>
    public static MessageType? OfKind(string apiVersion, string kind)
    {
        var package = apiVersion == "v1" ? "core" : apiVersion.Split('/', '.')[0];
        return Find($"{package}.{kind}");
    }

    private static IEnumerable<string> Lines()
    {
        using var stream = typeof(MessageType).Assembly.GetManifestResourceStream(typeof(MessageType), "fields.txt")
            ?? throw new InvalidOperationException("the table of protobuf fields is not in the program");
        using var reader = new StreamReader(stream);
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    private static MessageType Read(string line)
    {
        var words = line.Split(' ');
        return new(
            words[0],
            words[1..]
                .Select(word => word.Split(':'))
                .ToFrozenDictionary(
                    parts => int.Parse(parts[1], CultureInfo.InvariantCulture),
                    parts => new MessageField(
                        parts[0],
                        parts[2].Trim('[', ']', '{', '}', '?'),
                        parts[2][0] == '[',
                        parts[2][0] == '{',
                        parts[2][^1] == '?'
                    )
                )
        );
    }
}
