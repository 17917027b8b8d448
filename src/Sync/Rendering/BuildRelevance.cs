using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>
/// Inspects the input files of a Kustomize build to determine whether the output can affect the operator. Most builds in a repository
/// belong to unrelated applications. Skipping such a build avoids starting Kustomize, and prevents errors in that build from blocking the
/// operator.
/// </summary>
internal sealed partial class BuildRelevance(SourceTree tree)
{
    private readonly Dictionary<string, FileSummary> _summariesByFile = new(StringComparer.Ordinal);

    /// <summary>The names of the ConfigMaps and Secrets that Flux Kustomizations take variables from.</summary>
    public HashSet<string> VariableSourceNames { get; } = new(StringComparer.Ordinal);

    public bool IsRelevant(Kustomization root) => root.All.Any(HasRelevantInput);

    public bool MentionsOwnKind(string file) => Summarize(file).MentionsOwnKind;

    public IEnumerable<Prerequisite> ReadPrerequisites(string file) => Summarize(file).Prerequisites;

    private bool HasRelevantInput(Kustomization kustomization)
    {
        if (kustomization.Resources.Select(Summarize).Any(summary => summary.IsDamaged || IsRelevant(summary)))
        {
            return true;
        }

        var readableSettingsFiles = kustomization.Settings.Where(file => tree.Find(file)?.Size is not null);
        return readableSettingsFiles.Select(Summarize).Any(IsRelevant);
    }

    /// <summary>Names of ConfigMaps and Secrets are matched as substrings, because Kustomize can add a prefix or suffix.</summary>
    private bool IsRelevant(FileSummary summary) =>
        summary.MentionsOwnKind
        || summary.MayContainDelivery
        || summary.ConfigMapOrSecretNames.Any(name =>
            VariableSourceNames.Any(sourceName => sourceName.Contains(name, StringComparison.Ordinal))
        );

    private FileSummary Summarize(string file)
    {
        if (!_summariesByFile.TryGetValue(file, out var summary))
        {
            summary = SummarizeText(tree.ReadText(file));
            _summariesByFile[file] = summary;
        }

        return summary;
    }

    private FileSummary SummarizeText(string text)
    {
        const int MaxNames = 1000;
        var isDamaged = !text.Contains("apiVersion", StringComparison.Ordinal) && DocumentSplitter.Count(text) > 0;
        string[] configMapOrSecretNames = DefinesDataPattern().IsMatch(text)
            ? [.. NamePattern().Matches(text).Select(match => match.Groups["name"].Value).Distinct().Take(MaxNames)]
            : [];
        return new(tree.Filter.MentionsOwnKind(text), DeliveryManifests.MayContain(text, tree.Filter), isDamaged, configMapOrSecretNames)
        {
            Prerequisites = Prerequisite.MayBeIn(text) ? Prerequisite.Read(text) : [],
        };
    }

    [GeneratedRegex("""kind["']?: *["']?(?:ConfigMap|Secret)|(?:configMap|secret)Generator""", RegexOptions.CultureInvariant)]
    private static partial Regex DefinesDataPattern();

    [GeneratedRegex("""\bname["']?: *["']?(?<name>[a-z0-9][a-z0-9.-]{0,252})""", RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();

    /// <param name="IsDamaged">
    /// True if the file is not empty but contains no Kubernetes manifest. An example is a Git LFS pointer, which may stand in for a file
    /// with manifests for this operator.
    /// </param>
    /// <param name="ConfigMapOrSecretNames">
    /// The values of all <c>name</c> fields in the file. The array is empty unless the file may define ConfigMaps or Secrets.
    /// </param>
    private sealed record FileSummary(bool MentionsOwnKind, bool MayContainDelivery, bool IsDamaged, string[] ConfigMapOrSecretNames)
    {
        public required IEnumerable<Prerequisite> Prerequisites { get; init; }
    }
}
