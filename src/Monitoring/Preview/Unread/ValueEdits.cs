using GitOpsOperator.Specs.Checkouts;
using static GitOpsOperator.Monitoring.Preview.Unread.UnreadDocument;

namespace GitOpsOperator.Monitoring.Preview.Unread;

/// <summary>Classifies an edit by the values that differ, so that a bot's routine update causes no comment.</summary>
internal static partial class ValueEdits
{
    /// <summary>Returns true if only the image of an application changes. The image of a server or an exporter does not count.</summary>
    public static bool UpdateOnlyImages(IEnumerable<CheckoutFile> versions) => CountImageUpdates(versions, isCompared: _ => true) > 0;

    /// <summary>Returns true if an edit changes only the image of an application and how it is deployed.</summary>
    public static bool ChangeOnlyDeployment(IEnumerable<CheckoutFile> versions) =>
        CountImageUpdates(versions, isCompared: value => !IsDeploymentSetting(value)) is not null;

    /// <summary>The quotes in a rule or a route need a validation, although they change no value.</summary>
    public static bool ChangeOnlyDashboards(List<CheckoutFile> versions) =>
        versions.TrueForAll(file => file.HasYamlName && AlertingText.HasDashboard(file.Text))
        && ListValues(versions[^1]) is var values
        && values.SequenceEqual(versions is [var before, _] ? ListValues(before) : [])
        && !values.Exists(value => value.IsAlerting);

    /// <returns>Null if anything else changes, or if the file may define a server or an exporter.</returns>
    private static int? CountImageUpdates(IEnumerable<CheckoutFile> versions, Predicate<FileValue> isCompared)
    {
        if (versions.ToList() is not [{ HasYamlName: true } before, var after] || before.SyntaxErrors.Concat(after.SyntaxErrors).Any())
        {
            return null;
        }

        var (oldValues, newValues) = (ListValues(before).FindAll(isCompared), ListValues(after).FindAll(isCompared));
        var edits = oldValues.Zip(newValues).Where(pair => pair.First != pair.Second).ToList();
        var parents = edits.Select(edit => edit.Second.Field[..Math.Max(0, edit.Second.Field.LastIndexOf('.'))]).ToHashSet();
        bool NamesEditedImage(FileValue value) =>
            RepositoryRegex().Match(value.Field) is { Success: true } match && parents.Contains(match.Groups[1].Value);
        var names = newValues
            .Where(value => NameRegex().IsMatch(value.Field) || NamesEditedImage(value))
            .Concat(edits.Select(edit => edit.Second))
            .Select(value => value.Text);
        var updatesImages =
            oldValues.Count == newValues.Count
            && edits.TrueForAll(edit => edit.First.Field == edit.Second.Field && IsImage(edit.Second))
            && !names.Append(Path.GetFileName(Path.GetDirectoryName(after.Path)) + after.Name).Any(AlertingText.MentionsServer);
        return updatesImages ? edits.Count : null;
    }

    /// <summary>Recognizes the settings of pods and their storage, and those that decide how Flux or Argo CD applies objects.</summary>
    public static bool IsDeploymentSetting(FileValue value) =>
        !value.IsAlerting
        && DeploymentSettingRegex().Match(value.Field) is { Success: true } match
        && !AlertingText.MentionsMonitoring(value.Field[..match.Index]);

    public static bool MentionMonitoring(IEnumerable<CheckoutFile> versions) =>
        versions
            .SelectMany(file => ListValues(file).Distinct())
            .CountBy(value => value)
            .Any(value => value.Value == 1 && AlertingText.MentionsMonitoring($"{value.Key.Field} {value.Key.Text}"));

    /// <summary>Lists the removed or changed labels, annotations and ports by which Prometheus may find a target.</summary>
    public static List<string> ListLostDiscoveryFields(List<CheckoutFile> versions) =>
        versions is [{ HasYamlName: true } before, var after]
            ? [.. ListValues(before).Except(ListValues(after)).Select(value => value.Field).Where(name => DiscoveryRegex().IsMatch(name))]
            : [];

    private static bool IsImage(FileValue value) =>
        !value.IsAlerting && ImageRegex().IsMatch(value.Field) && !AlertingText.MentionsServer(value.Field);

    [GeneratedRegex(
        @"(?:(?:\A|\.)images?|Image)(?:\.?(?:[tT]ag|repository|registry|digest|sha|newTag|newName))?(?:\.value)?\z|\AappVersion\z"
    )]
    private static partial Regex ImageRegex();

    [GeneratedRegex(
        @"\A(?:metadata\.(?:annotations|finalizers)|spec\.(?:interval|retryInterval|timeout|dependsOn|prune|wait|healthChecks|install"
            + @"|upgrade|rollback|project|syncPolicy|ignoreDifferences))\b"
            + @"|(?:\A|(?<![lL]abels)\.)(?:env(?=\.)|envFrom|extraEnv\w*|resources\.(?:requests|limits)|affinity|tolerations|nodeSelector"
            + @"|topologySpreadConstraints|priorityClassName|\w*[sS]ecurityContext|probes|(?:liveness|readiness|startup)Probe|strategy"
            + @"|persistence|storage|ingress|route\.\w+\.(?:hostnames|parentRefs|annotations))(?:\.|\z)"
    )]
    private static partial Regex DeploymentSettingRegex();

    [GeneratedRegex(@"(?:chart|\Aname|(?:metadata|chartRef|dependencies)\.name)\z")]
    private static partial Regex NameRegex();

    [GeneratedRegex(@"metadata\.(?:labels\.|annotations\.prometheus\.io/)|ports\.name\z")]
    private static partial Regex DiscoveryRegex();

    [GeneratedRegex(@"\A(.*)\.(?:repository|name|newName)\z")]
    private static partial Regex RepositoryRegex();
}
