using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Decides whether a tool that the preview cannot run, such as Terraform or Helmfile, may use a file for monitoring.</summary>
internal sealed partial class Installers(CheckoutComparison checkout)
{
    /// <summary>If true, an installer counts only if it mentions monitoring or contains rules or routes.</summary>
    public bool RequiresEvidence { get; init; }

    /// <summary>The installers that may name their inputs. The words in a plain rule file name no input.</summary>
    private string Text => field ??= JoinParts(file => !RequiresEvidence || IsTerraform(file) || IsInstaller(file));

    private HashSet<string> Variables =>
        field ??= [.. VariableRegex().Matches(JoinParts(_ => true)).Select(match => match.Groups[1].Value)];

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
            : ListParts(file).Any() || MonitoringWords.AreIn($"{file.Path}\n{unstructuredText}") || Mention(file) || MayBeValues(file);
        var blocks = ListParts(file).Select(block => block.Split('{')[0].Trim()).ToHashSet();
        return value =>
            mayUseAll
            || (file.HasYamlName && MonitoringWords.AreIn(value))
            || blocks.Contains(value.Field.Split('.')[0])
            || Variables.Overlaps(value.Field.Split('.'));
    }

    /// <summary>A template often names only the folder of its values files, and a plugin of Argo CD can read any file.</summary>
    private bool MayBeValues(CheckoutFile file) =>
        file.HasYamlName
        && (
            (file.Path.Contains("values", StringComparison.Ordinal) && (!RequiresEvidence || Text.Length > 0))
            || file.Path.Split('/')[..^1].Select(folder => $"{folder}/").Append("plugin:").Any(Text.Contains)
        );

    private static bool IsInstaller(CheckoutFile file) =>
        GeneratorFiles.Contains(file.Path) || TemplateKindRegex().IsMatch(file.OriginalText) || CallsHelm(file.OriginalText);

    private string JoinParts(Func<CheckoutFile, bool> isIncluded) =>
        string.Join('\n', checkout.Versions.SelectMany(version => version.Files.Values).Where(isIncluded).SelectMany(ListParts).Distinct());

    /// <summary>Lists the file, or its Terraform blocks, that may install rules.</summary>
    private IEnumerable<string> ListParts(CheckoutFile file) =>
        ListAllParts(file)
            .Where(part => !RequiresEvidence || MonitoringWords.AreIn($"{file.Path}\n{part}") || AlertingText.HasAlerting(part));

    private static IEnumerable<string> ListAllParts(CheckoutFile file)
    {
        if (AlertingText.IsNeverDeployed(file.Path))
        {
            return [];
        }

        var text = file.OriginalText;
        if (IsTerraform(file))
        {
            return BlockStartRegex()
                .Split(text)
                .Where(block =>
                    ReleaseBlockRegex().IsMatch(block) || (ConfiguringBlockRegex().IsMatch(block) && MonitoringWords.AreIn(block))
                );
        }

        return IsInstaller(file) || AlertingText.HasAlerting(text) ? [text] : [];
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
