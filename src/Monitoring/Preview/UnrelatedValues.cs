using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Proves from a file's structure and from the inputs of the builds that a value cannot change a rule or a route.</summary>
/// <param name="unreadAlerting">The text of the rules and routes that no reader compares.</param>
/// <param name="allAlerting">The text of all files with rules or routes.</param>
internal sealed partial class UnrelatedValues(
    CheckoutComparison checkout,
    CheckoutReport report,
    string unreadAlerting,
    string allAlerting,
    Installers installers
)
{
    /// <summary>These keys identify the configuration of Prometheus, Compose, OpenAPI, MkDocs and pnpm.</summary>
    private static readonly string[] FormatKeys = ["scrape_configs", "services", "openapi", "swagger", "site_name", "lockfileVersion"];

    private readonly bool _hasBuilt = checkout.Versions.All(version => version.BuildError is null);
    private readonly List<Finding> _skippedSources = [.. checkout.Versions.SelectMany(version => version.SkippedSources)];
    private readonly HashSet<string> _buildInputs = [.. checkout.Versions.SelectMany(version => version.BuildInputs)];
    private readonly HashSet<string> _templateInputs = ListInputs(unreadAlerting);
    private readonly HashSet<string> _allInputs = ListInputs(allAlerting);

    /// <summary>The variables of Helm releases, except for credentials and addresses.</summary>
    private HashSet<string> ReleaseVariables =>
        field ??= [
            .. checkout
                .After.Files.Values.Where(file => AlertingText.MayDeployAlerting(file.OriginalText) || AlertingText.HoldsVariables(file))
                .SelectMany(file => ListInputs(file.OriginalText))
                .Where(name => !CredentialRegex().IsMatch(name)),
        ];

    /// <summary>Returns the test for the values of one document.</summary>
    /// <param name="root">Null if the file is not YAML.</param>
    public Predicate<FileValue> CreateTest(CheckoutFile file, YamlNode? root)
    {
        var isUnrelated = CreateStructureTest(file, root);
        var isIncluded = _templateInputs.Contains(file.Name) && !report.HasComparedNodes(file);

        // A build cannot substitute the variables of a Secret.
        var isSecret = root.FindField("sops") is not null || root.FindText("kind") is "Secret" or "SealedSecret";
        var variables = isSecret ? [.. _allInputs, .. ReleaseVariables] : _templateInputs;
        return value => !value.IsAlerting && !isIncluded && !variables.Contains(GetVariableName(root, value)) && isUnrelated(value);
    }

    private static HashSet<string> ListInputs(string text) => [.. InputRegex().Matches(text).Select(match => match.Groups["name"].Value)];

    private static string GetVariableName(YamlNode? root, FileValue value) =>
        value.Field.Split('.') switch
        {
            [.., "literals"] => value.Text.Split('=')[0],
            [.., "data" or "stringData" or "encryptedData" or "substitute", var name] => name,
            var keys => root.FindText("kind") is null ? keys[^1] : "",
        };

    private Predicate<FileValue> CreateStructureTest(CheckoutFile file, YamlNode? root)
    {
        var isManifest = root.FindText("apiVersion") is not null && root.FindText("kind") is not null;
        if (!isManifest && IsSourceCode(file) && !installers.ReadData(file))
        {
            return _ => true;
        }

        if (ListChartFiles(file) is { Count: > 0 } chartFiles)
        {
            var mayRenderAlerts = chartFiles.Exists(item =>
                AlertingText.HasAlerting(item.OriginalText) || AlertingText.MayDeployAlerting(item.OriginalText)
            );
            return _ => !mayRenderAlerts;
        }

        if (file.Name.StartsWith("kustomization", StringComparison.OrdinalIgnoreCase) && root.FindField("spec") is null)
        {
            var ignoresCharts = installers.RequiresEvidence && !MonitoringWords.AreIn(file.Text);
            return value =>
                value.Field.Split('.')[0] is "images" or "replicas"
                || (ignoresCharts && value.Field.StartsWith("helm", StringComparison.Ordinal))
                || (IsBuilt(file) && IsRenderedByKustomize(value));
        }

        if (ReadsOtherRepository(root))
        {
            var source = CheckoutFile.ListNodes(root!).Select(node => node.FindText("path") + node.FindText("repoURL"));
            var mayInstallRules = MonitoringWords.AreIn(string.Join('\n', source.Append(root.FindField("metadata").FindText("name"))));
            return value => !mayInstallRules || ValueEdits.IsRolloutSetting(value);
        }

        var isKnown = isManifest ? IsPlainOrRendered(file, root!) : IsBuilt(file) || HasKnownFormat(file, root);
        if (isKnown)
        {
            return value => !ServerSettingRegex().IsMatch(value.Field) && !PinsRevision(value);
        }

        if (isManifest)
        {
            return ValueEdits.IsDeploymentSetting;
        }

        var mayBeBuildInput = !Installers.IsTerraform(file) && checkout.Versions.Any(version => version.MayBeUnbuiltInput(file.Path));
        var mayBeUsed = mayBeBuildInput ? _ => true : installers.CreateUseTest(file);
        return value => !mayBeUsed(value) && !ServerSettingRegex().IsMatch(value.Field);
    }

    private bool ReadsOtherRepository(YamlNode? root) =>
        root is not null && checkout.Versions.Any(version => version.ForeignSources.Contains(root.Location));

    /// <summary>A build reads the checkout, whichever revision its source names.</summary>
    private static bool PinsRevision(FileValue value) =>
        value.Field.Split('.') is [.., "targetRevision"] or ["spec", "ref", "branch" or "tag" or "commit" or "semver" or "digest" or "name"]
        && value.Text is not ("HEAD" or "main" or "master");

    private bool IsBuilt(CheckoutFile file) => _hasBuilt && _buildInputs.Contains(file.Path);

    private static bool IsRenderedByKustomize(FileValue value) =>
        value.Field is "resources" or "bases" or "components"
            ? !RemoteResourceRegex().IsMatch(value.Text) || !MonitoringWords.AreIn(value.Text)
            : !value.Field.StartsWith("helm", StringComparison.Ordinal) && !ServerSettingRegex().IsMatch(value.Field);

    private bool IsPlainOrRendered(CheckoutFile file, YamlNode root)
    {
        var (kind, spec) = (root.FindText("kind"), root.FindField("spec"));
        var followsAllSources =
            _hasBuilt && file.IsInScope && checkout.Versions.All(version => version.FindSkippedSource(file.Path) is null);
        return kind switch
        {
            _ when MonitoringTypeRegex().IsMatch($"{root.FindText("apiVersion")} {kind}") => false,
            "HelmChart" when spec.FindField("sourceRef") is null => false,
            "HelmRelease" or "HelmRepository" or "HelmChart" => followsAllSources || IsBuilt(file),
            "Kustomization" or "Application" => followsAllSources || IsFollowed(file, spec.FindField("source") ?? spec),
            "ApplicationSet" or "ResourceSet" or "GitRepository" or "OCIRepository" or "Bucket" => followsAllSources,
            _ => !InstallsChart(spec) && !InstallsChart(spec.FindField("forProvider")),
        };
    }

    private static bool InstallsChart(YamlNode? spec) =>
        spec is YamlMapping mapping && mapping.Entries.Any(entry => ChartFieldRegex().IsMatch(entry.Key.Text));

    private bool IsFollowed(CheckoutFile file, YamlNode? source)
    {
        var folder = $"/{source.FindText("path")}/".Replace("/./", "/").Trim('/') + "/";
        var isSkipped = _skippedSources.Exists(finding => finding.Location.Path == file.Path);
        return _hasBuilt && !isSkipped && _buildInputs.Any(input => input.StartsWith(folder, StringComparison.Ordinal));
    }

    private bool HasKnownFormat(CheckoutFile file, YamlNode? root)
    {
        var isRuleFile = root.FindField("groups") is not null && report.HasComparedNodes(file);
        var isCollector = root.FindField("receivers") is YamlMapping;
        return !AlertingText.HoldsVariables(file) && (isRuleFile || isCollector || FormatKeys.Any(key => root.FindField(key) is not null));
    }

    /// <summary>A script or a Pulumi program can install a chart.</summary>
    public static bool IsSourceCode(CheckoutFile file)
    {
        var isTest = $"/{file.Path}".Contains("/tests/", StringComparison.Ordinal) && file.Name != "Chart.yaml";
        var isCode = isTest || SourceCodeRegex().IsMatch(file.Name) || file.Text.StartsWith("#!", StringComparison.Ordinal);
        var isVariableFile = file.HasYamlName && AlertingText.HoldsVariables(file);
        return isCode && !isVariableFile && !Installers.CallsHelm(file.Text);
    }

    /// <summary>Lists both versions of the outermost chart that contains the file.</summary>
    private List<CheckoutFile> ListChartFiles(CheckoutFile file)
    {
        var files = checkout.Versions.SelectMany(version => version.Files.Values);
        var folders = files.Where(item => item.Name == "Chart.yaml").Select(item => item.Path[..^item.Name.Length]);
        var folder = folders.Where(folder => file.Path.StartsWith(folder, StringComparison.Ordinal)).MinBy(folder => folder.Length);
        return folder is null ? [] : [.. files.Where(item => item.Path.StartsWith(folder, StringComparison.Ordinal))];
    }

    /// <summary>Matches a variable of Flux, a shell or Terraform, and the name of a quoted file.</summary>
    [GeneratedRegex("""(?:\$[{(]|\$(?=[A-Z])|\bvar\.)(?<name>\w+)|["'/](?<name>[\w.-]+\.\w+)["']""")]
    private static partial Regex InputRegex();

    [GeneratedRegex(@"\A(?:monitoring\.(?:coreos|googleapis)\.com|operator\.victoriametrics\.com)/| (?:Prometheus|Alertmanager)\z")]
    private static partial Regex MonitoringTypeRegex();

    /// <summary>Matches the fields of Prometheus and prometheus-operator that load, label or send alerts.</summary>
    [GeneratedRegex(
        @"\b(?:rule_files|rule_query_offset|external_labels|evaluation_interval|scrape_config_files|additional-alert\w*|alerting"
            + @"|remote_write\.(?:url|write_relabel_configs)|alertmanager\.ya?ml|spec\.(?:groups|configSecret"
            + @"|rule\w*Selector|alertmanagerConfig\w*|externalLabels|evaluationInterval|enforcedNamespaceLabel))\b"
    )]
    private static partial Regex ServerSettingRegex();

    [GeneratedRegex(@"\A(?:chart|helm|values)")]
    private static partial Regex ChartFieldRegex();

    [GeneratedRegex(@"://|\?ref=|\Agit@|\Agithub\.com/")]
    private static partial Regex RemoteResourceRegex();

    [GeneratedRegex(@"(?:PASS[A-Z]*|TOKEN|KEY|SECRET|USER[A-Z]*|DOMAIN|HOST[A-Z]*|EMAIL|_ID|_IP|ADDR[A-Z]*)\z", RegexOptions.IgnoreCase)]
    private static partial Regex CredentialRegex();

    [GeneratedRegex(
        """
            \A(?!Chart\.lock|jsonnetfile|.*\.tfvars) .* \.(?:[cm]?[jt]sx?|s?css|less|vue|svelte|go|mod|sum|pyi?|ipynb|rb|rs|java|kts?|gradle
            |scala|groovy|clj|[cf]s|\w+proj|sln|props|php|[ch](?:pp|c)?|swift|m|dart|exs?|erl|hs|lua|pl|r|zig|nix|sql|proto|graphql
            |(?:ba|z)?sh|ps1|bat|mk|cmake|bazel|bzl|lock|json[c5]?|xml|toml|properties|txt|csv|po|snap|rego|just)\z
            | \A(?:(?:Docker|Container|Gem|Rake|Jenkins|Task|[Jj]ust|Proc)file|LICENSE|NOTICE|OWNERS|VERSION|BUILD) | \.Dockerfile\z
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex SourceCodeRegex();
}
