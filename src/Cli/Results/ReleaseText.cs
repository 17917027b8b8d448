using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Cli.Results;

/// <summary>Describes a changed release in the result of <c>preview</c>.</summary>
internal static class ReleaseText
{
    public static IEnumerable<string> ListRemarks(ReleaseChange release) =>
        release.NotChecked.Select(input => $"Not checked: {input}.").Concat(ListNotes(release).Select(note => $"{note}."));

    public static JsonObject ToJson(ReleaseChange release) =>
        new()
        {
            ["source"] = release.Source,
            ["path"] = release.Location.Path,
            ["line"] = release.Location.Line,
            ["chart"] = release.Chart,
            ["versionBefore"] = release.Before?.Version,
            ["versionAfter"] = release.After?.Version,
            ["failure"] = release.AfterFailure ?? release.BeforeFailure,
            ["notChecked"] = new JsonArray([.. release.NotChecked.Select(input => JsonValue.Create(input))]),
            ["notes"] = new JsonArray([.. ListNotes(release).Select(note => JsonValue.Create(note))]),
        };

    private static IEnumerable<string> ListNotes(ReleaseChange release) =>
        ChartNotes.List(release).Concat(ChartNotes.ListNewVersions(release));
}
