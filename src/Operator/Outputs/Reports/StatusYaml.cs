using System.Text;
using GitOpsOperator.Specs.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.EventEmitters;
using YamlDotNet.Serialization.NamingConventions;

namespace GitOpsOperator.Operator.Outputs.Reports;

internal static class StatusYaml
{
    public static SerializerBuilder CreateBuilder() =>
        new SerializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .WithQuotingNecessaryStrings()
            .WithIndentedSequences()
            .DisableAliases()
            .ConfigureDefaultValuesHandling(DefaultValuesHandling.OmitNull | DefaultValuesHandling.OmitEmptyCollections);

    /// <summary>
    /// Writes a status for a terminal or a CI log. YAML escapes disable invisible characters and markers such as <c>##vso[</c> without
    /// changing any value.
    /// </summary>
    public static string Write(object status)
    {
        var yaml = CreateBuilder().WithEventEmitter(next => new QuotingEmitter(next), order => order.OnBottom()).Build().Serialize(status);
        return string.Join('\n', yaml.Split(Environment.NewLine).Select(Escape));
    }

    private static string Escape(string text) =>
        string.Concat(text.EnumerateRunes().Select(Escape)).Replace("##", @"#\x23", StringComparison.Ordinal);

    private static string Escape(Rune rune) => DisplayText.IsVisible(rune) ? rune.ToString() : $@"\U{rune.Value:X8}";

    /// <summary>YAML interprets escapes only in double quotes, so this class quotes each value that needs an escape.</summary>
    private sealed class QuotingEmitter(IEventEmitter next) : ChainedEventEmitter(next)
    {
        public override void Emit(ScalarEventInfo eventInfo, IEmitter emitter)
        {
            if (eventInfo.Source.Value is string text && Escape(text) != text)
            {
                eventInfo.Style = ScalarStyle.DoubleQuoted;
            }

            base.Emit(eventInfo, emitter);
        }
    }
}
