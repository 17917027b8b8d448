using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the values that deliver a file with rules or routes to its server.</summary>
/// <param name="alertingPaths">The files with rules or routes that exist in both versions.</param>
/// <param name="otherPaths">The other files. A name that one of them shares, such as values.yaml, identifies no file.</param>
internal sealed class FileMounts(IReadOnlyCollection<string> alertingPaths, IEnumerable<string> otherPaths)
{
    private static readonly string[] Generators = ["configMapGenerator", "secretGenerator"];
    private static readonly string[] IdentityFields = ["name", "namespace", "options", "namePrefix", "nameSuffix", "generatorOptions"];

    private readonly HashSet<string?> _uniqueNames =
    [
        .. alertingPaths.Select(Path.GetFileName).Except(otherPaths.Select(Path.GetFileName)),
    ];

    public bool IsMount(CheckoutFile file, FileValue value) =>
        _uniqueNames.Overlaps(value.Text.Split(['/', ':', '=', ' ', '"']))
        || (value.Field.Contains(".volumes", StringComparison.Ordinal) && ContainsAlertingFile(file, value.Text.Split(':')[0]));

    /// <summary>Lists the settings that name and label the Secrets and ConfigMaps that Kustomize generates from such files.</summary>
    public IEnumerable<FileValue> ListGeneratedObjects(CheckoutFile file) =>
        from root in file.Name.StartsWith("kustomization", StringComparison.OrdinalIgnoreCase) ? file.Roots : []
        from generator in Generators.SelectMany(list => (root.FindField(list) as YamlSequence)?.Items ?? [])
        where ListTexts(generator.FindField("files")).Any(source => ContainsAlertingFile(file, source.Split('=')[^1]))
        from field in IdentityFields
        from text in ListTexts(generator.FindField(field) ?? root.FindField(field))
        select new FileValue($"the generator's {field}", text, IsAlerting: true);

    private bool ContainsAlertingFile(CheckoutFile file, string reference)
    {
        var target = new List<string>(file.Path.Split('/')[..^1]);
        foreach (var name in reference.Split('/').Where(name => name is not ("" or ".")))
        {
            target = name == ".." ? [.. target.SkipLast(1)] : [.. target, name];
        }

        return target.Count > 0
            && reference is [not '/', ..]
            && alertingPaths.Any(path => path.Split('/').Take(target.Count).SequenceEqual(target));
    }

    private static IEnumerable<string> ListTexts(YamlNode? node) =>
        node is null ? [] : CheckoutFile.ListNodes(node).OfType<YamlScalar>().Select(scalar => scalar.Text);
}
