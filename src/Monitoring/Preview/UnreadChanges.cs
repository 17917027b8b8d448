using System.Text.RegularExpressions;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Runs after the readers, and reports each change that they did not compare but that can affect alerts.</summary>
public sealed partial class UnreadChanges
{
    private const int MaxFields = 3;
    private const int MaxFieldLength = 120;

    private readonly CheckoutComparison _checkout;
    private readonly List<CheckoutFile> _alertingFiles;
    private readonly FileMounts _mounts;
    private readonly TemplateInputs _inputs;

    public UnreadChanges(CheckoutComparison checkout)
    {
        _checkout = checkout;
        var files = checkout
            .Versions.SelectMany(version => version.Files.Values)
            .Where(file => !AlertingText.IsNeverDeployed(file.Path))
            .ToList();
        var unreadTexts = files.Where(file => AlertingText.HasAlerting(file.Text)).ToDictionary(file => file, JoinAlertingValues);
        _alertingFiles = files.FindAll(file => file.ComparedNodes.Count > 0 || unreadTexts.GetValueOrDefault(file) is { Length: > 0 });
        _inputs = new(unreadTexts.Values.Distinct(), files);

        var alertingPaths = _alertingFiles.Select(file => file.Path).Distinct().ToList();
        _mounts = new(alertingPaths.FindAll(ExistsInBothVersions), files.Select(file => file.Path).Except(alertingPaths));
    }

    public void Report()
    {
        _checkout.HasAlertingFiles |= _alertingFiles.Count > 0;
        foreach (var path in _checkout.ChangedPaths.Where(path => !AlertingText.IsNeverDeployed(path)))
        {
            if (FindReason(path) is { } reason)
            {
                _checkout.AddNotPreviewed(path, reason);
                _checkout.HasUnreadRules |= ChangesUnreadRules(path);
            }
        }

        foreach (var path in _checkout.After.Files.Keys.Where(EntersOrLeavesBuild))
        {
            _checkout.AddNotPreviewed(path, "a build starts or stops including this file");
        }
    }

    private bool EntersOrLeavesBuild(string path) =>
        ExistsInBothVersions(path)
        && _checkout.Versions.All(version => version.BuildError is null)
        && _checkout.Before.BuildInputs.Contains(path) != _checkout.After.BuildInputs.Contains(path)
        && (_alertingFiles.Exists(file => file.Path == path) || ListRelevantValues(_checkout.After, path).Count > 0);

    private bool ExistsInBothVersions(string path) => _checkout.Versions.All(version => version.Files.ContainsKey(path));

    private bool ChangesUnreadRules(string path) =>
        ListRelevantValues(_checkout.After, path)
            .Except(ListRelevantValues(_checkout.Before, path))
            .Any(value => _inputs.Includes(value.Field) || (value.IsAlerting && AlertingText.HasRules(_checkout.After.Files[path].Text)));

    private string? FindReason(string path)
    {
        var files = _checkout.ListVersions(path).ToList();
        if (files.Exists(file => !file.IsReadable))
        {
            return "the preview cannot read submodules, symbolic links, or binary and very large files. "
                + "If it is unrelated, add it to .gitopsignore";
        }

        var before = ListRelevantValues(_checkout.Before, path);
        var after = ListRelevantValues(_checkout.After, path);
        if (before.SequenceEqual(after))
        {
            return ChangesPlacement(files)
                ? "the object or key that holds the rules or routes changes. Check that the server still loads them"
                : null;
        }

        var fields = before.Except(after).Concat(after.Except(before)).Select(value => value.Field).Except([""]).ToList();
        var names = string.Join(", ", fields.Take(MaxFields).Select(field => DisplayText.Shorten(field, MaxFieldLength)));
        var remainder = fields.Count > MaxFields ? $" and {fields.Count - MaxFields} more" : "";
        var subject = fields.Count == 0 || !files[0].HasYamlName ? "the change" : $"the change to {names}{remainder}";
        return $"{subject} can affect alerts, but {ExplainSkip(files[^1])}";
    }

    private static bool ChangesPlacement(List<CheckoutFile> versions) =>
        versions.ConvertAll(file => new FileValues(file).ListPlacements().ToHashSet()) is [var before, var after]
        && !before.IsSubsetOf(after)
        && !after.IsSubsetOf(before);

    private static string ExplainSkip(CheckoutFile file) =>
        file switch
        {
            { SkipReason: { } reason } => reason,
            { IsInScope: false } => "the file is outside the previewed path, and a source that may include it was not rendered",
            { HasYamlName: false } => "the preview does not read this type of file",
            _ when AlertingText.IsTemplate(file.Text) => AlertingText.TemplateReason,
            _ when file.Roots.Any(root => root.FindText("kind") is "PrometheusRule" or "AlertmanagerConfig") =>
                "no rendered source includes this manifest. Run validate to see why",
            _ => "the preview cannot evaluate it",
        };

    private List<FileValue> ListRelevantValues(CheckoutVersion version, string path)
    {
        if (!version.Files.TryGetValue(path, out var file))
        {
            return [];
        }

        var installsRules = RulePackageRegex().IsMatch(file.Text);
        var values = new FileValues(file).List().Where(value => IsRelevant(file, value) || (installsRules && IsPackageVersion(value)));
        return [.. values, .. _mounts.ListGeneratedObjects(file), .. file.ComparedNodes.Count > 0 ? [] : _inputs.ListIncluded(file)];
    }

    private bool IsRelevant(CheckoutFile file, FileValue value)
    {
        if (value.IsAlerting || _inputs.Includes(value.Field) || _mounts.IsMount(file, value))
        {
            return true;
        }

        var isRenderedVariable = file.ComparedKinds.Count > 0 && FluxVariableRegex().IsMatch(value.Field);
        var isVariable = AlertingText.HoldsVariables(file.Path) || value.Field.Contains(".values", StringComparison.Ordinal);
        var isEncrypted = file.Text.StartsWith("$ANSIBLE_VAULT", StringComparison.Ordinal);
        return (SettingRegex().IsMatch(value.Field) && !isRenderedVariable && !IsApplicationFile(file))
            || (isVariable && ThresholdRegex().IsMatch(value.Field))
            || (isEncrypted && file.Path.Contains("alert", StringComparison.Ordinal));
    }

    /// <summary>Applications use the word "alert" for other things.</summary>
    private static bool IsApplicationFile(CheckoutFile file) =>
        SourceCodeRegex().IsMatch(file.Path) && !(file.HasYamlName && MonitoringWordRegex().IsMatch($"{file.Path} {file.Text}"));

    private static bool IsPackageVersion(FileValue value) =>
        PackageVersionRegex().IsMatch(value.Field)
        || (value.Field is "resources" && value.Text.Contains("?ref=", StringComparison.Ordinal));

    private static string JoinAlertingValues(CheckoutFile file) =>
        string.Join('\n', new FileValues(file).List().Where(value => value.IsAlerting).Select(value => value.Text));

    /// <summary>
    /// Matches the settings of servers and charts that select, generate, label or route alerts. In kube-prometheus-stack, the switch of a
    /// Kubernetes component also removes its rules.
    /// </summary>
    [GeneratedRegex(
        """
            alert(?!_?manager) | alert_?manager[._]?(?:config|ya?ml|files|enabled|template|route|receivers)
            | (?:prometheus|default|custom|additional|extra|recording|create|inhibit|monitoring\.|metrics\.)_?rules?
            | rule_?(?:files|selector|namespace_?selector|query_?offset) | external_?labels | evaluation_?interval | time_?intervals
            | enforcedNamespaceLabel | \bslos?\b | \bspec\.groups\. | (?:\Aspec|alertmanagerSpec)\.(?:configSecret|useExistingSecret)\z
            | (?:\A|values\w*\.|stack\.)(?-i:kube(?!RBAC)[A-Z]\w+|kubelet|nodeExporter)\.enabled\z
            """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex SettingRegex();

    [GeneratedRegex("(?<!failure|success|healthy|autoscaling.*|keda.*)threshold", RegexOptions.IgnoreCase)]
    private static partial Regex ThresholdRegex();

    [GeneratedRegex(@"\.(?:[cm]?[jt]sx?|s?css|vue|go|py|rb|rs|java|kt|cs|php|lock|json|xml|properties)\z|\b(?:locales?|i18n)/")]
    private static partial Regex SourceCodeRegex();

    [GeneratedRegex(
        @"prometheus|alertmanager|monitoring|rule_files|threshold|/spec/|(?:values|vars|alerts)\.json",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex MonitoringWordRegex();

    [GeneratedRegex(@"\A(?:data|spec\.postBuild\.substitute)\.\w+\z")]
    private static partial Regex FluxVariableRegex();

    /// <summary>Matches the declaration of a chart or library whose releases contain rules.</summary>
    [GeneratedRegex(
        @"(?:(?:chart|name): *(?:\S+/)?|oci://\S+)(?:kube-prometheus-stack|victoria-metrics-k8s-stack)\s"
            + @"|github\.com/\S+(?:kube-prometheus|-mixin)\b"
    )]
    private static partial Regex RulePackageRegex();

    [GeneratedRegex(@"(?:(?:chart\.spec|dependencies|helmCharts|releases)\.version|\Aspec\.ref\.\w+|targetRevision)\z")]
    private static partial Regex PackageVersionRegex();
}
