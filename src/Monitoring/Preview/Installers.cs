using System.Text.RegularExpressions;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Decides whether a tool that the preview cannot run, such as Terraform or Helmfile, may use a file for monitoring.</summary>
internal sealed partial class Installers(CheckoutComparison checkout)
{
    /// <summary>The files and Terraform blocks that may install rules.</summary>
    private string Text =>
        field ??= string.Join('\n', checkout.Versions.SelectMany(version => version.Files.Values).SelectMany(ListParts).Distinct());

    private HashSet<string> Variables => field ??= [.. VariableRegex().Matches(Text).Select(match => match.Groups[1].Value)];

    public static bool CallsHelm(string text) => HelmCallRegex().IsMatch(text);

    public static bool IsTerraform(CheckoutFile file) => Path.GetExtension(file.Name) is ".tf" or ".tfvars" or ".hcl";

    /// <summary>Jsonnet, Terraform and ApplicationSets read versions and thresholds from data files.</summary>
    public bool ReadData(CheckoutFile file) =>
        Path.GetExtension(file.Name) is ".json" or ".toml" or ".txt" or ".csv" or ".properties"
        && !file.Text.Contains("\"panels\"", StringComparison.Ordinal)
        && Mention(file);

    private bool Mention(CheckoutFile file) => Regex.IsMatch(Text, $@"(?<![\w.-]){Regex.Escape(file.Name)}(?![\w.-])");

    /// <summary>Returns the test for the values of a file whose purpose is unknown.</summary>
    public Predicate<FileValue> CreateUseTest(CheckoutFile file)
    {
        // In YAML, the keys above a value show its purpose.
        var unstructuredText = file.HasYamlName && !AlertingText.HasScrapeSettings(file.Text) ? "" : file.Text;

        // The lines of a heredoc can look like further blocks.
        var mayUseAll = IsTerraform(file)
            ? file.Text.Contains("<<", StringComparison.Ordinal) && ListParts(file).Any()
            : MonitoringWords.AreIn($"{file.Path}\n{unstructuredText}")
                || ((ListParts(file).Any() || Mention(file) || MayBeValues(file)) && IsNearMonitoring(file));
        var blocks = ListParts(file).Select(block => block.Split('{')[0].Trim()).ToHashSet();
        var listsReleases = file.HasYamlName && !file.SyntaxErrors.Any() && !MonitoringWords.AreIn(file.Path);
        var releaseValues = ListValuesOfMonitoringReleases(file);
        return value =>
            listsReleases && value.Field.StartsWith("releases.", StringComparison.Ordinal)
                ? MonitoringWords.AreIn(value) || releaseValues.Contains(value.Text)
                : mayUseAll
                    || (file.HasYamlName && MonitoringWords.AreIn(value))
                    || blocks.Contains(value.Field.Split('.')[0])
                    || Variables.Overlaps(value.Field.Split('.'));
    }

    /// <summary>One Helmfile lists the releases of all applications.</summary>
    private static HashSet<string> ListValuesOfMonitoringReleases(CheckoutFile file) =>
        [
            .. from root in file.HasYamlName ? file.Roots : []
            from release in (root.FindField("releases") as YamlSequence)?.Items ?? []
            let texts = CheckoutFile.ListNodes(release).OfType<YamlScalar>().Select(scalar => scalar.Text)
            where texts.Any(MonitoringWords.AreIn)
            from text in texts
            select text,
        ];

    /// <summary>Neither the folder of an ordinary application nor the installer that names it mentions monitoring.</summary>
    private bool IsNearMonitoring(CheckoutFile file)
    {
        var folder = file.Path[..^file.Name.Length];
        var reference = $"{Path.GetFileName(folder.TrimEnd('/'))}/";
        bool IsRelated(CheckoutFile other) =>
            other.Path.StartsWith(folder, StringComparison.Ordinal)
            || (other.OriginalText.Contains(reference, StringComparison.Ordinal) && ListParts(other).Any());
        return checkout
            .Versions.SelectMany(version => version.Files.Values)
            .Any(other =>
                !AlertingText.IsNeverDeployed(other.Path)
                && IsRelated(other)
                && MonitoringWords.AreIn($"{other.Path}\n{other.OriginalText}")
            );
    }

    /// <summary>A template often names only the folder of its values files, and a plugin of Argo CD can read any file.</summary>
    private bool MayBeValues(CheckoutFile file) =>
        file.HasYamlName
        && (
            file.Path.Contains("values", StringComparison.Ordinal)
            || file.Path.Split('/')[..^1].Select(folder => $"{folder}/").Append("plugin:").Any(Text.Contains)
        );

    private static IEnumerable<string> ListParts(CheckoutFile file)
    {
        var text = AlertingText.IsNeverDeployed(file.Path) ? "" : file.OriginalText;
        if (IsTerraform(file))
        {
            return BlockStartRegex()
                .Split(text)
                .Where(block =>
                    ReleaseBlockRegex().IsMatch(block) || (ConfiguringBlockRegex().IsMatch(block) && MonitoringWords.AreIn(block))
                );
        }

        return GeneratorFiles.Contains(file.Path) || TemplateKindRegex().IsMatch(text) || CallsHelm(text) || AlertingText.HasAlerting(text)
            ? [text]
            : [];
    }

    [GeneratedRegex(@"^(?=\w)", RegexOptions.Multiline)]
    private static partial Regex BlockStartRegex();

    [GeneratedRegex(@"\A\w+ +""(?:helm_|\w*(?:prometheus|alert|rule_group))")]
    private static partial Regex ReleaseBlockRegex();

    [GeneratedRegex(@"\A(?:module|locals|inputs|\w+ +""(?:kube|argocd|flux))|\A\w*(?:prometheus|alert|monitoring)")]
    private static partial Regex ConfiguringBlockRegex();

    [GeneratedRegex(@"kind: (?:ApplicationSet|ResourceSet)|\bplugin:|\bchart_ref:|^(?:helm|releases):", RegexOptions.Multiline)]
    private static partial Regex TemplateKindRegex();

    [GeneratedRegex(@"(?:\$[{(]|\b(?:var|local)\.|\{\{-? *|\.Values\.)(\w+)")]
    private static partial Regex VariableRegex();

    [GeneratedRegex(@"\bhelm(?: +(?:install|upgrade|template)\b|\.v\d)|\bnew Helm\(")]
    private static partial Regex HelmCallRegex();
}
