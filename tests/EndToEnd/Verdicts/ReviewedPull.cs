using System.Net;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>The operator's review of a pull request.</summary>
/// <param name="State">The state of the commit status.</param>
/// <param name="Headline">The description of the commit status.</param>
internal sealed partial record PostedReview(string State, string Headline, string Comment)
{
    private const string PartlyChecked = "Partly checked. ";

    /// <summary>The verdict of the checks that ran. It is also <c>Safe</c> if they found no risk, but other checks were skipped.</summary>
    public string Verdict =>
        Headline.Replace(PartlyChecked, "", StringComparison.Ordinal).Split([":", ". Not checked"], StringSplitOptions.None)[0]
            is var verdict
        && !Regex.IsMatch(verdict, @"^\w+ steps? for ")
            ? verdict
            : "Safe";

    /// <summary>The comment without Markdown's escapes.</summary>
    public string Text => Markup().Replace(WebUtility.HtmlDecode(Comment), "");

    public bool Mentions(string text) => Text.Contains(Markup().Replace(text, ""), StringComparison.Ordinal);

    [GeneratedRegex(@"[\\`\p{Cf}]")]
    private static partial Regex Markup();
}

/// <param name="Head">The last commit of the pull request.</param>
/// <param name="Plans">The results of the requested commands.</param>
internal sealed record ReviewedPull(string Head, PostedReview Review, CommandPlan[] Plans);

/// <summary>The <c>plan</c> commands that run for a pull request. Each costs seconds of CPU time. The value is their number.</summary>
internal enum PlanCommands
{
    None,
    Revision,
    RevisionAndFolder,
}

/// <summary>The result of a <c>plan</c> command.</summary>
internal sealed record CommandPlan(int ExitCode, JsonNode Json)
{
    public IEnumerable<JsonNode> Clusters => Json["clusters"]!.AsArray().OfType<JsonNode>();

    public IEnumerable<string> Steps =>
        Clusters
            .SelectMany(cluster => cluster["steps"]?.AsArray() ?? [])
            .Where(step => !(bool)step!["minor"]!)
            .Select(step => $"{step!["sentence"]}");

    /// <summary>Lists the entries of an array that both the result and its clusters have, such as <c>warnings</c>.</summary>
    public List<string> ListEntries(string field) =>
        [.. Clusters.Prepend(Json).SelectMany(node => node[field]?.AsArray() ?? []).Select(entry => $"{entry}")];
}
