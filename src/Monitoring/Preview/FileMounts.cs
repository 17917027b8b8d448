using GitOpsOperator.Preview.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the values that deliver a file with rules or routes to its server.</summary>
/// <param name="alertingPaths">The files with rules or routes that exist in both versions.</param>
/// <param name="otherPaths">The other files. A name that one of them shares, such as values.yaml, identifies no file.</param>
internal sealed class FileMounts(IReadOnlyCollection<string> alertingPaths, IEnumerable<string> otherPaths)
{
    private static readonly string[] Generators = ["configMapGenerator", "secretGenerator"];
    private static readonly string[] IdentityFields = ["name", "namespace", "options", "namePrefix", "nameSuffix", "generatorOptions"];

    private readonly HashSet<string?> _uniqueAlertingFileNames =
    [
        .. alertingPaths.Select(Path.GetFileName).Except(otherPaths.Select(Path.GetFileName)),
    ];

    public bool MountsAlertingFile(CheckoutFile file, FileValue value)
    {
        var namesAlertingFile = _uniqueAlertingFileNames.Overlaps(value.Text.Split(['/', ':', '=', ' ', '"']));
        if (namesAlertingFile)
        {
            return true;
        }

        var isVolume = value.Field.Contains(".volumes", StringComparison.Ordinal);
        return isVolume && RefersToAlertingFile(file, reference: value.Text.Split(':')[0]);
    }

    /// <summary>Lists the settings that name and label the Secrets and ConfigMaps that Kustomize generates from such files.</summary>
    public IEnumerable<FileValue> ListGeneratorSettings(CheckoutFile file)
    {
        if (!file.Name.StartsWith("kustomization", StringComparison.OrdinalIgnoreCase))
        {
            yield break;
        }

        foreach (var root in file.Roots)
        {
            foreach (var generator in ListGenerators(root).Where(generator => ReadsAlertingFile(file, generator)))
            {
                foreach (var setting in ListIdentitySettings(generator, root))
                {
                    yield return setting;
                }
            }
        }
    }

    private static IEnumerable<YamlNode> ListGenerators(YamlNode kustomization) =>
        Generators.SelectMany(listName => (kustomization.FindField(listName) as YamlSequence)?.Items ?? []);

    private bool ReadsAlertingFile(CheckoutFile file, YamlNode generator)
    {
        // Each source has the format [KEY=]PATH.
        static string RemoveKeyPrefix(string source) => source.Split('=')[^1];

        var sourcePaths = ListScalarTexts(generator.FindField("files")).Select(RemoveKeyPrefix);
        return sourcePaths.Any(sourcePath => RefersToAlertingFile(file, sourcePath));
    }

    private static IEnumerable<FileValue> ListIdentitySettings(YamlNode generator, YamlNode kustomization)
    {
        foreach (var fieldName in IdentityFields)
        {
            foreach (var text in ListScalarTexts(generator.FindField(fieldName) ?? kustomization.FindField(fieldName)))
            {
                yield return new($"the generator's {fieldName}", text, IsAlerting: true);
            }
        }
    }

    private bool RefersToAlertingFile(CheckoutFile file, string reference)
    {
        var isRelativePath = reference is [not '/', ..];
        if (!isRelativePath)
        {
            return false;
        }

        var targetSegments = ResolvePathSegments(file, reference);
        return targetSegments.Count > 0
            && alertingPaths.Any(path => path.Split('/').Take(targetSegments.Count).SequenceEqual(targetSegments));
    }

    private static List<string> ResolvePathSegments(CheckoutFile file, string relativePath)
    {
        var segments = new List<string>(file.Path.Split('/')[..^1]);
        foreach (var segment in relativePath.Split('/').Where(segment => segment is not ("" or ".")))
        {
            if (segment != "..")
            {
                segments.Add(segment);
            }
            else if (segments.Count > 0)
            {
                segments.RemoveAt(segments.Count - 1);
            }
        }

        return segments;
    }

    private static IEnumerable<string> ListScalarTexts(YamlNode? node) =>
        node is null ? [] : CheckoutFile.ListNodes(node).OfType<YamlScalar>().Select(scalar => scalar.Text);
}
