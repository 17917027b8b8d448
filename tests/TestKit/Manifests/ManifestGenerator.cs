using System.Collections.Immutable;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Generates random valid manifests of one kind. The generator starts from a base manifest and sets random fields to values from
/// <see cref="ValueFormats"/>. The same seed always produces the same manifest. Concurrent tests must not share an instance.
/// </summary>
/// <param name="kinds">The kinds that the manifest reader recognizes.</param>
/// <param name="usual">The base manifests, as YAML. Each must be a short, valid manifest of the kind.</param>
public sealed class ManifestGenerator(IEnumerable<ManifestKind> kinds, ManifestFields fields, params IEnumerable<string> usual)
{
    private const int MaxChanges = 8;

    private static readonly FieldType Text = new FieldType.Text([]);

    private static readonly ImmutableArray<FieldDefinition> Metadata =
    [
        new("name", Text, IsRequired: true, Default: null),
        new("namespace", Text, IsRequired: false, Default: null),
        new("labels", new FieldType.MapType(Text), IsRequired: false, Default: null),
        new("annotations", new FieldType.MapType(Text), IsRequired: false, Default: null),
    ];

    private readonly ImmutableArray<ManifestKind> _kinds = [.. kinds];
    private readonly ImmutableArray<JsonNode> _usual = [.. usual.Select(ManifestText.Parse)];
    private readonly Dictionary<int, AcceptedManifest> _created = [];
    private readonly Dictionary<string, int> _refused = new(StringComparer.Ordinal);
    private int _changes;

    /// <summary>
    /// A manifest with many fields. The generator copies new structures from this manifest, so that they have their required fields. If
    /// null, the generator builds minimal structures.
    /// </summary>
    public JsonNode? Example { get; init; }

    /// <summary>
    /// Accompanying manifests that the generator does not change, as YAML. An example is the Prometheus that selects a generated monitor.
    /// </summary>
    public string Company { get; init; } = "";

    /// <summary>The <c>kind</c> of the generated manifests.</summary>
    public string Kind => (string)_usual[0]["kind"]!;

    /// <summary>The number of changes that failed validation, keyed by rule ID.</summary>
    public IReadOnlyDictionary<string, int> Refused => _refused;

    /// <summary>
    /// Whether more than half of the changes failed validation. If so, the generated manifests barely differ from the base manifests.
    /// </summary>
    public bool IsMostlyRefused => _refused.Values.Sum() * 2 > _changes;

    public AcceptedManifest Create(int seed) => _created.TryGetValue(seed, out var document) ? document : _created[seed] = CreateAnew(seed);

    /// <summary>Validates a manifest as if it came from a repository. Returns null if the manifest has a validation error.</summary>
    public AcceptedManifest? Accept(JsonObject root) => Read(root).Accepted;

    /// <inheritdoc cref="Accept(JsonObject)"/>
    public AcceptedManifest? Accept(string yaml) => Read(yaml, root: null).Accepted;

    private AcceptedManifest CreateAnew(int seed)
    {
        // System.Random produces similar first values for consecutive seeds, so the seed is scrambled.
        var random = new Random(unchecked((int)((uint)seed * 2_654_435_761u)));
        var root = Pick(_usual, random).AsObject();
        var accepted = Accept(root) ?? throw new InvalidOperationException($"This usual document is not valid:\n{root.ToYaml()}");
        for (var changes = random.Next(1, MaxChanges + 1); changes > 0; changes--)
        {
            var changed = accepted.Root!.DeepClone().AsObject();
            Change(changed, random);
            var (next, findings) = Read(changed);
            _changes++;
            if (next is null)
            {
                var rule = findings.First(IsRefusal).Rule;
                _refused[rule] = _refused.GetValueOrDefault(rule) + 1;
            }

            accepted = next ?? accepted;
        }

        return accepted;
    }

    private (AcceptedManifest? Accepted, ImmutableArray<Finding> Findings) Read(JsonObject root) =>
        Read(Company.Length == 0 ? root.ToYaml() : $"{root.ToYaml()}---\n{Company}", root);

    private (AcceptedManifest? Accepted, ImmutableArray<Finding> Findings) Read(string yaml, JsonObject? root)
    {
        DesiredState state;
        try
        {
            state = new ManifestReader(_kinds).Read([new SourceFile("generated.yaml", "", Encoding.UTF8.GetBytes(yaml))]);
        }
        catch (Exception thrown)
        {
            throw new InvalidOperationException($"The reader must never throw, and did for this document:\n{yaml}", thrown);
        }

        if (state.Findings.FirstOrDefault(finding => finding.Rule == ManifestRules.ReaderFailed.Id) is { } failure)
        {
            throw new InvalidOperationException($"{failure}\nin this document:\n{yaml}");
        }

        var isRefused = state.Manifests.IsEmpty || state.Findings.Any(IsRefusal);
        return (isRefused ? null : new(yaml, state, root), state.Findings);
    }

    /// <summary>An invalid PVC template is only a warning, but Kubernetes rejects it in a new StatefulSet.</summary>
    private static bool IsRefusal(Finding finding) =>
        finding.Severity == FindingSeverity.Error
        || finding.Field?.StartsWith("spec.storage.volumeClaimTemplate.", StringComparison.Ordinal) == true;

    private void Change(JsonObject root, Random random)
    {
        var (part, structure) = random.Next(MaxChanges) == 0 ? ("metadata", Metadata) : ("spec", fields.Flatten(fields.Spec));
        Change(root[part]!.AsObject(), structure, Example?[part], random);
    }

    /// <summary>Changes one field of a structure or of a nested structure.</summary>
    private void Change(JsonObject at, ImmutableArray<FieldDefinition> structure, JsonNode? example, Random random)
    {
        var field = structure[random.Next(structure.Length)];
        var name = field.Name;
        var type = field.Type;
        var exampleOfField = example?[field.Name];
        if (Inner(type) is not { } inner || random.Next(MaxChanges) == 0)
        {
            at[name] = Value(name, type, random);
            return;
        }

        at[name] ??= exampleOfField?.DeepClone() ?? Smallest(name, type);
        Change(Enter(name, at[name]!, type, random), fields.Flatten(inner), First(exampleOfField, type), random);
    }

    /// <summary>
    /// Returns the name of the structure in a field, looking inside lists and maps. Returns null if the field contains scalars.
    /// </summary>
    private static string? Inner(FieldType type) =>
        type switch
        {
            FieldType.Structure structure => structure.Name,
            FieldType.ListType list => Inner(list.Item),
            FieldType.MapType map => Inner(map.Value),
            _ => null,
        };

    private static JsonNode? First(JsonNode? example, FieldType type) =>
        type switch
        {
            FieldType.ListType list => First((example as JsonArray)?.FirstOrDefault(), list.Item),
            FieldType.MapType map => First((example as JsonObject)?.FirstOrDefault().Value, map.Value),
            _ => example,
        };

    /// <summary>
    /// Picks a structure from a field's value. If the value is a list or a map, this method may add a new structure first.
    /// </summary>
    private JsonObject Enter(string name, JsonNode node, FieldType type, Random random)
    {
        switch (type)
        {
            case FieldType.ListType list:
                var items = node.AsArray();
                if (items.Count == 0 || random.Next(4) == 0)
                {
                    items.Add(Smallest(name, list.Item));
                }

                return Enter(name, items[random.Next(items.Count)]!, list.Item, random);
            case FieldType.MapType map:
                var key = Pick(ValueFormats.ListKeys(name), random);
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
            FieldType.ListType list => new JsonArray([.. Some(random).Select(_ => Value(name, list.Item, random))]),
            FieldType.MapType map => new JsonObject(
                Some(random)
                    .Select(_ => Pick(ValueFormats.ListKeys(name), random))
                    .Distinct()
                    .Select(key => KeyValuePair.Create(key, Value(name, map.Value, random)))
            ),
            _ => Pick(ValueFormats.Of(name, type), random).DeepClone(),
        };
    }

    /// <summary>Returns a typical value that has only the required fields.</summary>
    private JsonNode Smallest(string name, FieldType type) =>
        type switch
        {
            FieldType.Structure structure => new JsonObject(
                fields
                    .Flatten(structure.Name)
                    .Where(field => field.IsRequired)
                    .Select(field => KeyValuePair.Create(field.Name, (JsonNode?)Smallest(field.Name, field.Type)))
            ),
            FieldType.ListType list => new JsonArray(Smallest(name, list.Item)),
            FieldType.MapType map => new JsonObject { [ValueFormats.ListKeys(name)[0]] = Smallest(name, map.Value) },
            _ => ValueFormats.Of(name, type)[0].DeepClone(),
        };

    /// <summary>Returns a sequence of zero to three items.</summary>
    private static IEnumerable<int> Some(Random random) => Enumerable.Range(0, random.Next(4));

    private static T Pick<T>(IReadOnlyList<T> some, Random random) => some[random.Next(some.Count)];
}
