using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Whether a server loads a rule file or a PrometheusRule.</summary>
/// <param name="IsLoaded">Null if the checkout does not show it.</param>
/// <param name="Cause">The reason why no server loads it, with the fix and without a period.</param>
internal sealed record Loading(bool? IsLoaded, string Cause = "", bool IsAssumed = false)
{
    public static readonly Loading Loaded = new(true);
    public static readonly Loading Unknown = new(IsLoaded: null, IsAssumed: true);

    /// <summary>Only the file's name matches an entry of <c>rule_files</c>.</summary>
    public static readonly Loading Assumed = new(true, IsAssumed: true);
}

/// <summary>The rules of a checkout that count, because a server loads them or may load them.</summary>
/// <param name="Unselected">The names of the files and manifests that remain, but are no longer loaded.</param>
internal sealed record LoadedRules(List<RuleFileText> Before, List<RuleFileText> After, List<string> Unselected, CheckoutReport Report);

/// <summary>Omits the rules that no server loads, and reports the cause for those that have changed.</summary>
/// <param name="serverFiles">The rules that the queried server lists.</param>
internal sealed class RuleLoading(ScrapeComparison servers, RuleFileMatching matching, List<RuleFileText> serverFiles)
{
    private HashSet<(string?, string?)> ServerRules => field ??= [.. serverFiles.SelectMany(ListRuleNames)];

    private static IEnumerable<(string? Group, string? Name)> ListRuleNames(RuleFileText file) =>
        from ruleGroup in file.Groups
        from rule in ListItems(ruleGroup, "rules")
        select (GetText(ruleGroup["name"]), GetText(rule["alert"] ?? rule["record"]));

    /// <summary>Identifies a file in both versions. Rule groups in values have only the path of those values.</summary>
    public static string GetName(RuleFileText file) => file.Name is "" ? $"the rules in {file.Start.Path}" : file.Name;

    public LoadedRules Select(List<RuleFileText> baseFiles, List<RuleFileText> proposedFiles)
    {
        var (before, after) = (baseFiles.ToLookup(GetName), proposedFiles.ToLookup(GetName));
        var oldLoadings = before.ToDictionary(files => files.Key, files => Decide(files.First(), isAfterChange: false));
        var misjudgedFiles = ListMisjudgedFiles(baseFiles.ToLookup(file => oldLoadings[GetName(file)].IsLoaded == false));
        var result = new LoadedRules([], [], [], CheckoutReport.Empty);
        var (warnings, assumedNames) = (new List<Finding>(), new List<string>());
        foreach (var file in proposedFiles.Concat(baseFiles).DistinctBy(GetName))
        {
            // If the server has rules that seem unloaded, the checkout does not show how this kind of file reaches the server.
            var name = GetName(file);
            var (was, will) = (oldLoadings.GetValueOrDefault(name), after.Contains(name) ? Decide(file, isAfterChange: true) : null);
            var isMisjudgedKind = misjudgedFiles.Exists(other => other.Resource.HasValue == file.Resource.HasValue);
            if (was?.IsLoaded != true && (was == Loading.Unknown || will == Loading.Unknown || isMisjudgedKind))
            {
                (was, will) = (Loading.Unknown, will?.IsLoaded == false ? Loading.Unknown : will);
            }

            // An entry can match the name of a file that the server has never loaded.
            var isOnServer = before[name].SelectMany(ListRuleNames).Any(rule => ServerRules.Contains(rule));
            was = was == Loading.Assumed && will?.IsLoaded == false && ServerRules.Count > 0 && !isOnServer ? will : was;
            result.Before.AddRange(was?.IsLoaded == false ? [] : before[name]);
            result.After.AddRange(will?.IsLoaded == false ? [] : after[name]);
            var isEdited = !before[name].Select(item => item.Text).SequenceEqual(after[name].Select(item => item.Text));
            if (will?.IsLoaded == false && was?.IsLoaded == true)
            {
                result.Unselected.Add(name);
            }
            else if (will?.IsLoaded == false && isEdited)
            {
                var (location, message) = (file.Start, $"no server loads these rules, because {will.Cause}");
                warnings.Add(new(FindingSeverity.Warning, location, file.RenderedName ?? "", message, "rules-not-loaded"));
            }
            else if (will?.IsAssumed == true && (isEdited || was?.IsLoaded == false) && !isOnServer)
            {
                assumedNames.Add(name);
            }
        }

        var note = $"the preview assumes that a server loads {AlertingText.FormatList(assumedNames)}";
        return result with
        {
            Report = new() { Findings = [.. warnings], Notes = assumedNames is [] ? [] : [note] },
        };
    }

    /// <summary>The server's <c>rule_files</c> describes the checkout only if both have a rule file with the same name.</summary>
    public static bool HaveSharedFile(List<RuleFileText> serverFiles, List<RuleFileText> baseFiles) =>
        serverFiles
            .Join(baseFiles, file => Path.GetFileName(file.Path), file => Path.GetFileName(file.Path), (outer, inner) => (outer, inner))
            .Any(pair => ListRuleNames(pair.outer).Intersect(ListRuleNames(pair.inner)).Any());

    /// <summary>Judges a file from the checkout alone.</summary>
    private Loading Decide(RuleFileText file, bool isAfterChange) =>
        file switch
        {
            { Resource: { } key } => (isAfterChange ? servers.NewServer : servers.OldServer).RuleSelectors.Decide(key),
            { Path: { } path } => matching.Decide(path, isAfterChange),
            _ => Loading.Unknown,
        };

    /// <summary>Lists the files that seem unloaded, although the server has a rule that only they define.</summary>
    private List<RuleFileText> ListMisjudgedFiles(ILookup<bool, RuleFileText> filesByIsUnloaded)
    {
        var unexplainedRules = filesByIsUnloaded.Contains(true)
            ? ServerRules.Except(filesByIsUnloaded[false].SelectMany(ListRuleNames)).ToHashSet()
            : [];
        return [.. filesByIsUnloaded[true].Where(file => unexplainedRules.Overlaps(ListRuleNames(file)))];
    }
}
