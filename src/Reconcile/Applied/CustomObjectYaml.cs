using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Applied;

/// <summary>Serializes a custom resource as a manifest, so that it can be parsed like a file from Git.</summary>
public static partial class CustomObjectYaml
{
    /// <summary>
    /// Returns the object as YAML. JSON is valid YAML except for escaped surrogate pairs, which this method converts (YAML 1.2, section
    /// 5.7).
    /// </summary>
    public static ReadOnlyMemory<byte> Write(ManifestKind kind, CustomObject resource, bool withAnnotations = false)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new() { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("apiVersion", kind.ApiVersion);
            json.WriteString("kind", kind.Name);
            WriteMetadata(json, resource, withAnnotations);
            if (resource.Spec is not null)
            {
                json.WritePropertyName("spec");
                resource.Spec.WriteTo(json);
            }

            json.WriteEndObject();
        }

        var jsonText = Encoding.UTF8.GetString(buffer.WrittenSpan);
        return Encoding.UTF8.GetBytes(EscapeRegex().Replace(jsonText, ToYamlEscape));
    }

    private static void WriteMetadata(Utf8JsonWriter json, CustomObject resource, bool withAnnotations)
    {
        json.WriteStartObject("metadata");
        json.WriteString("name", resource.Metadata.Name);
        json.WriteString("namespace", resource.Metadata.NamespaceProperty);
        WriteMap(json, "labels", resource.Metadata.Labels);
        if (withAnnotations)
        {
            WriteMap(json, "annotations", resource.Metadata.Annotations);
        }

        json.WriteEndObject();
    }

    private static void WriteMap(Utf8JsonWriter json, string name, IDictionary<string, string>? entries)
    {
        json.WriteStartObject(name);
        foreach (var (key, value) in entries ?? ImmutableDictionary<string, string>.Empty)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }

    private static string ToYamlEscape(Match escape)
    {
        if (!escape.Groups["high"].Success)
        {
            return escape.Value;
        }

        var codePoint = char.ConvertToUtf32(ParseCodeUnit(escape.Groups["high"].Value), ParseCodeUnit(escape.Groups["low"].Value));
        return string.Create(CultureInfo.InvariantCulture, $"\\U{codePoint:X8}");
    }

    private static char ParseCodeUnit(string hexDigits) => (char)int.Parse(hexDigits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <summary>
    /// Matches every escape sequence, so that the second character of an escaped backslash is not mistaken for the start of another
    /// sequence.
    /// </summary>
    [GeneratedRegex(@"\\(?:u(?<high>[dD][89abAB][0-9a-fA-F]{2})\\u(?<low>[dD][c-fC-F][0-9a-fA-F]{2})|.)", RegexOptions.CultureInvariant)]
    private static partial Regex EscapeRegex();
}
