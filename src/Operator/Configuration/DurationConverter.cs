using GitOpsOperator.Specs;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Reads and writes configuration values in the <see cref="Duration"/> format.</summary>
internal sealed class DurationConverter : IYamlTypeConverter
{
    public bool Accepts(Type type) => type == typeof(TimeSpan) || type == typeof(TimeSpan?);

    public object? ReadYaml(IParser parser, Type type, ObjectDeserializer rootDeserializer)
    {
        var scalar = parser.Consume<Scalar>();
        if (scalar is { Value.Length: 0, Style: ScalarStyle.Plain })
        {
            return null;
        }

        return Duration.TryParse(scalar.Value, out var duration)
            ? duration
            : throw new YamlException(
                scalar.Start,
                scalar.End,
                $"invalid duration '{scalar.Value}'. Use a value such as 500ms, 10s, 5m or 1h30m"
            );
    }

    public void WriteYaml(IEmitter emitter, object? value, Type type, ObjectSerializer serializer) =>
        emitter.Emit(new Scalar(Duration.Write((TimeSpan)value!)));
}
