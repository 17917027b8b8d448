using GitOpsOperator.Preview.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <param name="Field">The keys from the root. List indexes are omitted, so that an insertion changes no other value.</param>
/// <param name="IsAlerting">True if the value is part of a rule or a routing configuration.</param>
internal sealed record FileValue(string Field, string Text, bool IsAlerting);

/// <summary>Lists the values of a file that no reader compares. Comments, formatting and the order of keys do not matter.</summary>
internal sealed partial class FileValues(CheckoutFile outerFile, CheckoutReport report)
{
    private readonly List<string> _comparedFields = [];

    /// <summary>Describes the keys and objects around the compared rules and routes, which decide whether a server loads them.</summary>
    public IEnumerable<string> ListComparedNodeLocations()
    {
        if (!report.HasComparedNodes(outerFile))
        {
            yield break;
        }

        foreach (var root in outerFile.Roots)
        {
            _comparedFields.Clear();
            var values = ListValuesAndRecordComparedFields(outerFile, root, field: "", isAlerting: false);
            var objectIdentity = string.Join(' ', values.Where(value => IdentityRegex().IsMatch(value.Field)));
            foreach (var comparedField in _comparedFields)
            {
                yield return $"{objectIdentity} {comparedField}";
            }
        }
    }

    public IEnumerable<FileValue> ListValues() =>
        outerFile.HasYamlName ? ListFileValues(outerFile, "") : ListLineValues(outerFile.Text, "");

    /// <summary>Groups the values by the root of their document, which is null in a file that is not YAML.</summary>
    public IEnumerable<IGrouping<YamlNode?, FileValue>> ListDocuments() =>
        outerFile.HasYamlName && IsStructured(outerFile)
            ? from root in outerFile.Roots
            where !IsUnrelatedDocument(root)
            from value in ListValuesAndRecordComparedFields(outerFile, root, field: "", isAlerting: false)
            group value by (YamlNode?)root
            : ListValues().GroupBy(_ => (YamlNode?)null);

    private static bool IsStructured(CheckoutFile file) => !file.SyntaxErrors.Any() && !file.Roots.Any(root => root is YamlScalar);

    private IEnumerable<FileValue> ListFileValues(CheckoutFile file, string field)
    {
        if (!IsStructured(file))
        {
            return ListLineValues(file.Text, field);
        }

        return file
            .Roots.Where(root => !IsUnrelatedDocument(root))
            .SelectMany(root => ListValuesAndRecordComparedFields(file, root, field, isAlerting: false));
    }

    private IEnumerable<FileValue> ListValuesAndRecordComparedFields(CheckoutFile file, YamlNode node, string field, bool isAlerting)
    {
        if (IsCompared(node))
        {
            if (node is not YamlScalar)
            {
                _comparedFields.Add(field);
            }

            return [];
        }

        isAlerting |= IsRule(node) || IsRuleGroup(node) || IsRoutingConfiguration(node) || IsAlertingManifest(node);
        isAlerting |= IsTargetList(node) && file.Roots.Contains(node);
        if (FindPatchedField(node) is { } patchedField)
        {
            field = JoinFieldPath(field, patchedField);
        }

        return node switch
        {
            YamlMapping { Entries.Count: > 0 } mapping => ListMappingValues(file, mapping, field, isAlerting),
            YamlSequence { Items.Count: > 0 } sequence => sequence.Items.SelectMany(item =>
                ListValuesAndRecordComparedFields(file, item, field, isAlerting)
            ),
            YamlScalar scalar when !isAlerting && file.GetOrParseEmbeddedFile(scalar) is { } embeddedFile => ListFileValues(
                embeddedFile,
                field
            ),
            _ => [new(field, (node as YamlScalar)?.Text ?? node.Description, isAlerting)],
        };
    }

    private IEnumerable<FileValue> ListMappingValues(CheckoutFile file, YamlMapping mapping, string field, bool isAlerting) =>
        mapping
            .Entries.OrderBy(entry => entry.Key.Text, StringComparer.Ordinal)
            .SelectMany(entry => ListValuesAndRecordComparedFields(file, entry.Value, JoinFieldPath(field, entry.Key.Text), isAlerting));

    /// <summary>In other formats, indentation is the only guide to the structure.</summary>
    private static IEnumerable<FileValue> ListLineValues(string text, string field)
    {
        var isAlerting = AlertingText.HasAlerting(text);
        var parents = new Stack<(int Indent, string Field)>([(-1, field)]);
        foreach (var line in text.Split('\n').Select(line => line.TrimEnd()).Where(line => !CommentRegex().IsMatch(line)))
        {
            var indent = line.Length - line.TrimStart(' ', '\t', '-').Length;
            if (KeyRegex().Match(line) is { Success: true } keyMatch)
            {
                while (parents.Peek().Indent >= indent)
                {
                    parents.Pop();
                }

                parents.Push((indent, JoinFieldPath(parents.Peek().Field, keyMatch.Groups["key"].Value)));
            }

            yield return new(parents.Peek().Field, line, isAlerting);
        }
    }

    private bool IsCompared(YamlNode node)
    {
        var kind = node.FindText("kind") ?? node.FindField("target").FindText("kind") ?? "";
        var patchesComparedKind = ComparedFieldRegex().IsMatch(FindPatchedField(node) ?? "") && report.HasComparedKinds(outerFile);
        return report.ComparedNodes.Contains((outerFile, node)) || report.ComparedKinds.Contains((outerFile, kind)) || patchesComparedKind;
    }

    /// <summary>Unit tests, dashboards and schemas use the same keys as rules.</summary>
    private static bool IsUnrelatedDocument(YamlNode root)
    {
        var namesTestSubject = HasField(root, "rule_files") || HasField(root, "suite");
        var isUnitTest = HasField(root, "tests") && namesTestSubject;
        var isLegacyDashboard = HasField(root, "rows") && HasField(root, "title");
        var isDashboard = HasField(root, "panels") || isLegacyDashboard;
        return isUnitTest || isDashboard || root.FindText("kind") is "CustomResourceDefinition";
    }

    private static bool IsRule(YamlNode node) => IsPrometheusRule(node) || IsGrafanaRule(node);

    private static bool IsPrometheusRule(YamlNode node) => HasField(node, "expr") && (HasField(node, "alert") || HasField(node, "record"));

    private static bool IsGrafanaRule(YamlNode node) => HasField(node, "noDataState");

    private static bool IsRuleGroup(YamlNode node) =>
        HasField(node, "name") && node.FindField("rules") is YamlSequence rules && rules.Items.Exists(IsRule);

    /// <summary>Recognizes the format of <c>file_sd_configs</c>.</summary>
    private static bool IsTargetList(YamlNode node) =>
        node is YamlSequence groups && groups.Items.Exists(group => group.FindField("targets") is YamlSequence);

    private static bool IsRoutingConfiguration(YamlNode node)
    {
        var route = node.FindField("route");
        if (route is null)
        {
            return false;
        }

        return HasField(route, "receiver") || node.FindField("receivers") is YamlSequence;
    }

    private static bool IsAlertingManifest(YamlNode node)
    {
        var kind = node.FindText("kind") ?? "";
        var name = node.FindField("metadata").FindText("name") ?? "";
        var generatesSecret = kind is "SealedSecret" or "ExternalSecret";
        var isAlertmanagerSecret = generatesSecret && name.Contains("alertmanager", StringComparison.Ordinal);
        return AlertingKindRegex().IsMatch(kind) || isAlertmanagerSecret;
    }

    /// <summary>Returns the field that a JSON patch or a Helm parameter of Argo CD sets.</summary>
    private static string? FindPatchedField(YamlNode node)
    {
        if (HasField(node, "op"))
        {
            return node.FindText("path")?.Trim('/').Replace('/', '.');
        }

        return HasField(node, "value") ? node.FindText("name") : null;
    }

    private static bool HasField(YamlNode? node, string key) => node.FindField(key) is not null;

    private static string JoinFieldPath(string field, string key) => field.Length == 0 ? key : $"{field}.{key}";

    [GeneratedRegex(@"\A(?:kind|metadata\.(?:name|namespace|labels\.(?!.*(?:version|chart)\z).*))\z")]
    private static partial Regex IdentityRegex();

    [GeneratedRegex(@"\A\s*(?:#|//|\z)")]
    private static partial Regex CommentRegex();

    [GeneratedRegex("""\A[\s-]*(?:(?:export|local|variable) +)?["']?(?<key>[\w.-]+)["']? *(?:\+?[:=]|\{\z)|\A(?<key>\w+ "[^{]+") *\{""")]
    private static partial Regex KeyRegex();

    [GeneratedRegex(@"\Aspec\.(?:groups|route|receivers|inhibitRules|muteTimeIntervals)\b")]
    private static partial Regex ComparedFieldRegex();

    [GeneratedRegex(
        @"\A(?:(?:Prometheus|VM|Alerting|Recording)Rule|(?:VM)?AlertmanagerConfig"
            + @"|PrometheusServiceLevel|ServiceLevelObjective|Silence)\z"
    )]
    private static partial Regex AlertingKindRegex();
}
