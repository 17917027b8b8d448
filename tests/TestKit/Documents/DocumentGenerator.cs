using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Documents;

/// <summary>
/// Makes valid documents of one kind that nobody has thought of: a usual one with some fields changed at random, each to one of its
/// <see cref="Forms"/>. The same seed always gives the same document. For one test at a time.
/// </summary>
/// <param name="kinds">What documents are read as.</param>
/// <param name="usual">Short valid documents of the kind, as YAML; each generated one begins as one of them.</param>
public sealed class DocumentGenerator(IEnumerable<DocumentKind> kinds, DocumentFields fields, params IEnumerable<string> usual)
{
    private const int MostChanges = 8;

    private static readonly FieldType Text = new FieldType.Text([]);

    private static readonly ImmutableArray<FieldDefinition> Metadata =
    [
        new("name", Text, IsRequired: true, Default: null),
        new("namespace", Text, IsRequired: false, Default: null),
        new("labels", new FieldType.MapOf(Text), IsRequired: false, Default: null),
        new("annotations", new FieldType.MapOf(Text), IsRequired: false, Default: null),
    ];

    private readonly ImmutableArray<DocumentKind> _kinds = [.. kinds];
    private readonly ImmutableArray<JsonNode> _usual = [.. usual.Select(DocumentText.Parse)];
    private readonly Dictionary<int, AcceptedDocument> _created = [];
    private readonly Dictionary<string, int> _refused = new(StringComparer.Ordinal);
    private int _changes;

    /// <summary>A document with many fields. A structure that is added is taken from it, with the fields that it needs.</summary>
    public JsonNode? Example { get; init; }

    /// <summary>Documents that are there as well and stay as they are, as YAML; such as the Prometheus that a monitor is for.</summary>
    public string Company { get; init; } = "";

    /// <summary>As in the documents' <c>kind</c>.</summary>
    public string Kind => (string)_usual[0]["kind"]!;

    /// <summary>How often the reader refused a change, by the rule that it named.</summary>
    public IReadOnlyDictionary<string, int> Refused => _refused;

    /// <summary>Whether more than half of the changes were refused: then the documents are hardly more than the usual ones.</summary>
    public bool IsMostlyRefused => _refused.Values.Sum() * 2 > _changes;

    public AcceptedDocument Create(int seed) => _created.TryGetValue(seed, out var document) ? document : _created[seed] = CreateAnew(seed);

    /// <summary>Reads a document as one of a repository; null where it has an error.</summary>
    public AcceptedDocument? Accept(JsonObject root) => Read(root).Accepted;

    /// <inheritdoc cref="Accept(JsonObject)"/>
    public AcceptedDocument? Accept(string yaml) => Read(yaml, root: null).Accepted;

    private AcceptedDocument CreateAnew(int seed)
    {
        // Neighbouring seeds of the framework's generator begin alike.
        var random = new Random(unchecked((int)((uint)seed * 2_654_435_761u)));
        var root = Pick(_usual, random).AsObject();
        var accepted = Accept(root) ?? throw new InvalidOperationException($"This usual document is not valid:\n{root.ToYaml()}");
        for (var changes = random.Next(1, MostChanges + 1); changes > 0; changes--)
        {
            var changed = accepted.Root!.DeepClone().AsObject();
            Change(changed, random);
            var (next, findings) = Read(changed);
            _changes++;
            if (next is null)
            {
                var rule = findings.First(finding => finding.Severity == FindingSeverity.Error).Rule;
                _refused[rule] = _refused.GetValueOrDefault(rule) + 1;
            }

            accepted = next ?? accepted;
        }

        return accepted;
    }

    private (AcceptedDocument? Accepted, ImmutableArray<Finding> Findings) Read(JsonObject root) =>
        Read(Company.Length == 0 ? root.ToYaml() : $"{root.ToYaml()}---\n{Company}", root);

    private (AcceptedDocument? Accepted, ImmutableArray<Finding> Findings) Read(string yaml, JsonObject? root)
    {
        DesiredState state;
        try
        {
            state = new DocumentReader(_kinds).Read([new SourceFile("generated.yaml", "", Encoding.UTF8.GetBytes(yaml))]);
        }
        catch (Exception thrown)
        {
            throw new InvalidOperationException($"The reader must never throw, and did for this document:\n{yaml}", thrown);
        }

        if (state.Findings.FirstOrDefault(finding => finding.Rule == DocumentRules.ReaderFailed.Id) is { } failure)
        {
            throw new InvalidOperationException($"{failure}\nin this document:\n{yaml}");
        }

        var isRefused = state.Documents.IsEmpty || state.Findings.Any(finding => finding.Severity == FindingSeverity.Error);
        return (isRefused ? null : new(yaml, state, root), state.Findings);
    }

    private void Change(JsonObject root, Random random)
    {
        var (part, structure) = random.Next(MostChanges) == 0 ? ("metadata", Metadata) : ("spec", fields.Flatten(fields.Spec));
        Change(root[part]!.AsObject(), structure, Example?[part], random);
    }

    /// <summary>Changes one field of a structure, or of one that is further inside.</summary>
    private void Change(JsonObject at, ImmutableArray<FieldDefinition> structure, JsonNode? example, Random random)
    {
        var field = structure[random.Next(structure.Length)];
        var name = field.Name;
        var type = field.Type;
        var exampleOfField = example?[field.Name];
        if (Inner(type) is not { } inner || random.Next(MostChanges) == 0)
        {
            at[name] = Value(name, type, random);
            return;
        }

        at[name] ??= exampleOfField?.DeepClone() ?? Smallest(name, type);
        Change(Enter(name, at[name]!, type, random), fields.Flatten(inner), First(exampleOfField, type), random);
    }

    /// <summary>The structure that a field holds, or holds several of; null where it holds single values.</summary>
    private static string? Inner(FieldType type) =>
        type switch
        {
            FieldType.Structure structure => structure.Name,
            FieldType.ListOf list => Inner(list.Item),
            FieldType.MapOf map => Inner(map.Value),
            _ => null,
        };

    private static JsonNode? First(JsonNode? example, FieldType type) =>
        type switch
        {
            FieldType.ListOf list => First((example as JsonArray)?.FirstOrDefault(), list.Item),
            FieldType.MapOf map => First((example as JsonObject)?.FirstOrDefault().Value, map.Value),
            _ => example,
        };

    /// <summary>A structure that stands in the field, or one that is added where there is none.</summary>
    private JsonObject Enter(string name, JsonNode node, FieldType type, Random random)
    {
        switch (type)
        {
            case FieldType.ListOf list:
                var items = node.AsArray();
                if (items.Count == 0 || random.Next(4) == 0)
                {
                    items.Add(Smallest(name, list.Item));
                }

                return Enter(name, items[random.Next(items.Count)]!, list.Item, random);
            case FieldType.MapOf map:
                var key = Pick(Forms.KeysOf(name), random);
                var entries = node.AsObject();
                entries[key] ??= Smallest(name, map.Value);
                return Enter(name, entries[key]!, map.Value, random);
            default:
                return node.AsObject();
        }
    }

    private JsonNode? Value(string name, FieldType type, Random random)
    {
        if (random.Next(20) == 0)
        {
            return null;
        }

        return type switch
        {
            FieldType.Structure => Smallest(name, type),
            FieldType.ListOf list => new JsonArray([.. Some(random).Select(_ => Value(name, list.Item, random))]),
            FieldType.MapOf map => new JsonObject(
                Some(random)
                    .Select(_ => Pick(Forms.KeysOf(name), random))
                    .Distinct()
                    .Select(key => KeyValuePair.Create(key, Value(name, map.Value, random)))
            ),
            _ => Pick(Forms.Of(name, type), random).DeepClone(),
        };
    }

    /// <summary>The usual value with no more than it needs.</summary>
    private JsonNode Smallest(string name, FieldType type) =>
        type switch
        {
            FieldType.Structure structure => new JsonObject(
                fields
                    .Flatten(structure.Name)
                    .Where(field => field.IsRequired)
                    .Select(field => KeyValuePair.Create(field.Name, (JsonNode?)Smallest(field.Name, field.Type)))
            ),
            FieldType.ListOf list => new JsonArray(Smallest(name, list.Item)),
            FieldType.MapOf map => new JsonObject { [Forms.KeysOf(name)[0]] = Smallest(name, map.Value) },
            _ => Forms.Of(name, type)[0].DeepClone(),
        };

    /// <summary>None to three.</summary>
    private static IEnumerable<int> Some(Random random) => Enumerable.Range(0, random.Next(4));

    private static T Pick<T>(IReadOnlyList<T> some, Random random) => some[random.Next(some.Count)];
}
