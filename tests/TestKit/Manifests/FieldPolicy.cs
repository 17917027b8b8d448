using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Generates the chart's admission policy that rejects the unknown fields of a kind, from the kind's field table.</summary>
public sealed class FieldPolicy(FieldTable table, string kind, string plural)
{
    private const string Resources = "ContainerResources";

    /// <summary>The fields of each mapping. A field's value is the type of its own mapping or of its items, or else empty.</summary>
    private readonly SortedDictionary<string, Dictionary<string, string>> _fieldsByType = new(StringComparer.Ordinal)
    {
        [Resources] = new()
        {
            ["cpu"] = "",
            ["memory"] = "",
            ["ephemeral-storage"] = "",
        },
    };

    private readonly Dictionary<string, string> _patternsByType = new() { [Resources] = "/|^hugepages-" };

    /// <summary>Restricts the keys of a map, which code validates instead of the table.</summary>
    /// <param name="field">The map as TYPE.FIELD.</param>
    /// <param name="otherKeys">A regular expression for further keys that are left to the operator.</param>
    public FieldPolicy WithKeys(string field, IEnumerable<string> keys, string otherKeys)
    {
        _fieldsByType[field] = keys.ToDictionary(key => key, _ => "");
        _patternsByType[field] = otherKeys;
        return this;
    }

    /// <summary>Compares the template with its generated content. Set UPDATE_DOCS=1 to update the template.</summary>
    public void AssertMatches(string specType)
    {
        var depth = AddType(specType);
        var types = _fieldsByType.Select(type => Wrap($"'{type.Key}': {{{FormatEntries(type.Value)}}}"));
        var metadata = $$$"""
            metadata:
              name: {{ $.Values.fullnameOverride }}-{{{plural}}}-fields
              labels:
                app.kubernetes.io/name: gitops-operator
                app.kubernetes.io/part-of: gitops-operator
            """;
        var text = $$$"""
            {{- /* A test generates this file from the field tables. See CONTRIBUTING.md. */}}
            {{- $isServed := has "{{{kind}}}" (include "gitops-operator.appliedKinds" $ | fromJsonArray) }}
            {{- $hasApi := $.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
            {{- if and $isServed (or $hasApi (semverCompare ">=1.30.0-0" $.Capabilities.KubeVersion.Version)) }}
            # Rejects a misspelled field. A CRD can only keep or drop an unknown field, and Helm 3 succeeds in both cases.
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            {{{metadata}}}
            spec:
              failurePolicy: Fail
              matchConstraints:
                resourceRules:
                  - apiGroups: [gitops-operator.dev]
                    apiVersions: [v1alpha1]
                    operations: [CREATE, UPDATE]
                    resources: [{{{plural}}}]
              matchConditions:
                # An object that is already invalid can still be annotated, and can lose its finalizers.
                - name: spec-changes
                  expression: has(object.spec) && (oldObject == null || !has(oldObject.spec) || object.spec != oldObject.spec)
                # During an upgrade, the operator can know other fields than this policy when it writes a mirror.
                - name: not-a-mirror
                  expression: "!has(request.options.fieldManager) || request.options.fieldManager != 'gitops-operator'"
              variables:
                # The fields of each type. A value names the type of a nested mapping, or of a list's items.
                - name: types
                  expression: |-
                    {
                      {{{string.Join(",\n          ", types)}}}
                    }
                # The other keys that a type may have.
                - name: patterns
                  expression: |-
                    { {{{FormatEntries(_patternsByType)}}} }
                # CEL has no recursion, so the same check is nested once for each level of the spec.
                - name: unknown
                  expression: |-
                    ['{{{specType}}}'].map(t0, [dyn(object.spec)].map(v0,
            {{{FormatLevels(depth)}}}
              validations:
                - expression: variables.unknown == ''
                  message: the spec has an unknown field. To find it, run gitops-operator validate
                  messageExpression: >-
                    'unknown field' + variables.unknown + '. Correct or remove it. For help, run kubectl explain {{{plural}}}.spec'
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            {{{metadata}}}
            spec:
              policyName: {{ $.Values.fullnameOverride }}-{{{plural}}}-fields
              validationActions: [Deny]
            {{- end }}

            """;
        GeneratedPage.Matches(text, "deploy", "chart", "templates", "applied-objects", $"{plural}-fields.yaml");
    }

    /// <summary>Adds a type and all types below it, and returns the number of nested mappings.</summary>
    private int AddType(string type)
    {
        if (!table.HasType(type))
        {
            return 1;
        }

        var fields = _fieldsByType[type] = table.GetFields(type).ToDictionary(field => field.Name, field => FindNestedType(type, field));
        return 1 + fields.Values.Where(nested => nested.Length > 0).Select(AddType).DefaultIfEmpty().Max();
    }

    private string FindNestedType(string type, FieldDefinition field) =>
        field.Type switch
        {
            FieldType.Structure structure => structure.Name,
            FieldType.ListType { Item: FieldType.Structure item } => item.Name,
            FieldType.MapType when _fieldsByType.ContainsKey($"{type}.{field.Name}") => $"{type}.{field.Name}",
            FieldType.MapType when field.Name is "requests" or "limits" && !FieldTable.Kubernetes.HasType(type) => Resources,
            _ => "",
        };

    /// <summary>At level N, the mapping vN has the type tN and the key kN. The result lists the paths of the unknown keys.</summary>
    private static string FormatLevels(int depth)
    {
        const string Indent = "          ";
        var text = new StringBuilder();
        for (var level = 0; level < depth; level++)
        {
            var (type, mapping, key, next) = ($"t{level}", $"v{level}", $"k{level}", level + 1);
            var path = string.Join(" + '.' + ", Enumerable.Range(0, next).Select(index => $"k{index}"));
            text.Append($"{Indent}{mapping}.map({key}, !({key} in variables.types[{type}])\n");
            text.Append($"{Indent}  ? ({type} in variables.patterns && {key}.matches(variables.patterns[{type}]) ? ''\n");
            text.Append($"{Indent}    : ' spec.' + {path})\n");
            text.Append(
                next == depth
                    ? $"{Indent}  : ''\n"
                    : $"{Indent}  : [variables.types[{type}][{key}]].map(t{next}, t{next} != '',\n"
                        + $"{Indent}    (type({mapping}[{key}]) == list ? {mapping}[{key}] : [{mapping}[{key}]])"
                        + $".map(v{next}, type(v{next}) == map,\n"
            );
        }

        return text.AppendJoin('\n', Enumerable.Repeat($"{Indent}).join()).join()).join()", depth)).ToString();
    }

    private static string FormatEntries(Dictionary<string, string> entries) =>
        string.Join(", ", entries.Select(entry => $"'{entry.Key}': '{entry.Value}'"));

    private static string Wrap(string line)
    {
        const int Width = 125;
        var end = line.Length <= Width ? -1 : line.LastIndexOf(", ", Width, StringComparison.Ordinal);
        return end < 0 ? line : $"{line[..end]},\n            {Wrap(line[(end + 2)..])}";
    }
}
