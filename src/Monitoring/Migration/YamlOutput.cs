using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Writes JSON as YAML that has the same meaning in YAML 1.1, which Helm reads, and in YAML 1.2.</summary>
internal static class YamlOutput
{
    public static string Serialize(string comment, JsonObject root)
    {
        using var writer = new StringWriter { NewLine = "\n" };
        foreach (var line in comment.Split('\n'))
        {
            writer.WriteLine($"# {line}");
        }

        var emitter = new Emitter(writer, EmitterSettings.Default.WithIndentedSequences().WithNewLine("\n"));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, root);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return writer.ToString();
    }

    private static void Emit(Emitter emitter, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject mapping:
                emitter.Emit(new MappingStart());
                foreach (var (key, value) in mapping)
                {
                    emitter.Emit(CreateStringScalar(key));
                    Emit(emitter, value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray list:
                emitter.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
                foreach (var item in list)
                {
                    Emit(emitter, item);
                }

                emitter.Emit(new SequenceEnd());
                break;
            case not null when node.GetValueKind() == JsonValueKind.String:
                emitter.Emit(CreateStringScalar(node.GetValue<string>()));
                break;
            default:
                emitter.Emit(new Scalar(node?.ToJsonString() ?? "null"));
                break;
        }
    }

    /// <summary>Quotes text that a parser could read as another type. The emitter adds the quotes that the syntax requires.</summary>
    private static Scalar CreateStringScalar(string text)
    {
        var startsWithLetter = text is [var firstCharacter, ..] && char.IsAsciiLetter(firstCharacter);
        var isPlain =
            startsWithLetter
            && !text.Any(char.IsControl)
            && CoreSchema.ResolveType(text) == ScalarType.Text
            && !CoreSchema.IsAmbiguous(text);
        var style = isPlain ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted;
        return new(AnchorName.Empty, TagName.Empty, text, style, isPlainImplicit: true, isQuotedImplicit: true);
    }
}
