using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>Each manifest of a random layout is either read as its tool deploys it, or named in a finding.</summary>
[Tier(Tier.Test)]
public sealed class AccountingPropertyTests
{
    private const string JsonRule =
        """{"apiVersion":"monitoring.coreos.com/v1","kind":"PrometheusRule","metadata":{"name":"NAME"},"""
        + """ "spec":{"groups":[{"name":"a","rules":[{"alert":"Down","expr":"up == 0"}]}]}}""";
    private const string Git =
        "{git: {repoURL: '" + Url + "', directories: [{path: DIR}, {path: 'DIR/*'}, {path: DIR/old, exclude: true}]}}";

    private static readonly string[] Files = ["a.yaml", "b.json", "sub/c.yml", "old/d.yaml"];
    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(false),
        new UTF8Encoding(false),
        Encoding.UTF8,
        Encoding.Unicode,
        Encoding.BigEndianUnicode,
    ];

    /// <summary>Each way to deploy the folder DIR to the namespace shop, with the names of the files that the operator may read.</summary>
    private static readonly (string Manifest, string Readable)[] Sources =
    [
        ("namespace: shop\nresources: [a.yaml, b.json]", "ab"),
        (Application("DIR"), "ab"),
        (Application("DIR", "directory: {recurse: true, exclude: 'old/*'}"), "abc"),
        (Application("DIR", "directory: {recurse: true, include: '*.yml'}"), "c"),
        (Application("DIR", "targetRevision: v1"), ""),
        (Application("DIR", "plugin: {name: cue}"), ""),
        (Application("DIR", server: "https://other.example"), ""),
        (ApplicationSet(Git), "abc"),
        (ApplicationSet("{list: {elements: [{path: DIR}]}}"), "ab"),
        (ApplicationSet("{clusters: {}}", "DIR{{values.suffix}}"), ""),
        ("{{- if .Values.enabled }}\n" + Application("DIR"), ""),
        (Flux("DIR", "./DIR", "targetNamespace: shop"), "acd"),
        (Flux("DIR", "./DIR", source: "artifact").Replace("GitRepository", "OCIRepository", StringComparison.Ordinal), ""),
        ("apiVersion: fluxcd.controlplane.io/v1\nkind: ResourceSet\nspec: {resources: [{spec: {path: 'DIR<< inputs.a >>'}}]}", ""),
    ];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 40)];

    [Theory, MemberData(nameof(Seeds))]
    [Tier(Tier.Long)]
    public void Every_manifest_has_exactly_one_outcome(int seed)
    {
        var random = new Random(seed);
        using var folder = new RenderedFolder();
        var manifests = Enumerable.Range(0, 5).SelectMany(index => WriteSource(folder, $"team{index}", random)).ToList();

        var reading = folder.Read("");

        Assert.All(manifests, manifest =>
        {
            var read = reading
                .Manifests.Where(document => document.Location.Path == manifest.Path)
                .Select(manifest => manifest.Key.Namespace);
            var reported = reading.Findings.Where(finding => finding.Location.Path == manifest.Path).Select(finding => finding.Rule);
            Assert.Contains(Assert.Single(read.Concat(reported)), manifest.Outcomes);
        });
    }

    private static IEnumerable<(string Path, string[] Outcomes)> WriteSource(RenderedFolder folder, string name, Random random)
    {
        var (source, readable) = random.GetItems(Sources, 1)[0];
        var sourcePath =
            source == Sources[0].Manifest ? $"{name}/kustomization.yaml" : $"{random.GetItems([name, "delivery"], 1)[0]}/{name}.yaml";
        Write(sourcePath, source.Replace("DIR", name, StringComparison.Ordinal));
        foreach (var file in Files)
        {
            var letter = Path.GetFileNameWithoutExtension(file);
            var text = letter == "b" ? JsonRule.Replace("NAME", name, StringComparison.Ordinal) : Rule(name + letter);
            string[] outcomes = Write($"{name}/{file}", text) is UTF8Encoding ? ["shop"] : ["shop", "not-utf8"];
            yield return ($"{name}/{file}", readable.Contains(letter, StringComparison.Ordinal) ? outcomes : ["manifest-omitted"]);
        }

        Encoding Write(string path, string text)
        {
            var encoding = random.GetItems(Encodings, 1)[0];
            File.WriteAllText(Path.Combine(folder.Write((path, "")).Root, path), text, encoding);
            return encoding;
        }
    }
}
