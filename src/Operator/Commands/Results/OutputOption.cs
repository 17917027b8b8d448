using System.CommandLine;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The <c>--output</c> option. Every command that has this option supports the formats <c>text</c> and <c>json</c>.</summary>
internal sealed class OutputOption : Option<string>
{
    public OutputOption(params string[] moreFormats)
        : base("--output", "-o")
    {
        string[] formats = ["text", "json", .. moreFormats];
        var note = formats.Contains("json-list") ? ". The json-list format contains only the list of clusters" : "";
        Description = $"Output format: {string.Join(", ", formats)}{note}";
        DefaultValueFactory = _ => "text";
        this.AcceptOnlyFromAmong(formats);
    }

    public bool IsJson(ParseResult parsed) => parsed.GetRequiredValue(this) == "json";
}
