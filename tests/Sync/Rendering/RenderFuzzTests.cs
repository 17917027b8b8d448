using GitOpsOperator.Operator;
using GitOpsOperator.TestKit.Runs;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>
/// The code that prepares a build must not throw for randomly damaged kustomizations, Flux manifests or Argo CD manifests.
/// </summary>
public sealed class RenderFuzzTests
{
    private static readonly string[] Pieces =
    [
        "\n",
        "  ",
        ": ",
        "- ",
        "[",
        "]",
        "{",
        "}",
        ",",
        "\"",
        "~",
        "&a ",
        "*a",
        "!x ",
        "<<: ",
        "---\n",
        "../",
        "/",
        ".",
        "=",
        "@",
        "*",
        "\\",
        "${A}",
        "{{ a }}",
        "https://",
        "\"\\0\"",
        "[a]",
        "{a: b}",
        "path: a",
        "\n|\n",
    ];

    private static readonly (string Path, string Content)[] Files =
    [
        (
            "root/flux.yaml",
            Flux(
                "a",
                "./app",
                "targetNamespace: a\ncomponents: [../part]\nimages: [{name: a, newTag: b}]\npostBuild: {substituteFrom: "
                    + "[{kind: ConfigMap, name: v}]}"
            )
        ),
        ("root/source.yaml", $"{GitRepository("flux-system", Url)}---\n{ConfigMap("v", "{A: b}")}"),
        ("root/argo.yaml", Application("base", "kustomize: {images: ['a=b:c@d'], commonLabels: {a: b}}")),
        ("root/directory.yaml", Application("plain", "directory: {recurse: true, include: '{a,[!b]}*.yaml'}")),
        (
            "app/kustomization.yaml",
            """
            resources: [../base, "https://git.example/a"]
            patches: [{path: size.yaml}, {target: {kind: EtcdCluster}, patch: "[{op: add, path: /a, value: b}]"}]
            configMapGenerator: [{name: a, behavior: merge, files: [a=size.yaml]}]
            transformers: ["{apiVersion: builtin, kind: PatchTransformer, path: size.yaml}"]
            images: [{name: a, digest: c}]
            """
        ),
        ("app/size.yaml", EtcdPatch("size: 5")),
        ("part/kustomization.yaml", "kind: Component\nlabels: [{pairs: {a: b}}]"),
        ("base/kustomization.yaml", "resources: [etcd.yaml]"),
        ("base/etcd.yaml", Etcd()),
        ("plain/a.yaml", Rule()),
    ];

    [Theory]
    [InlineData(150)]
    [InlineData(800, Traits = [Tier.Trait, Tier.Long])]
    public void Damaged_files_give_findings_instead_of_exceptions(int rounds)
    {
        var random = new Random(TestSeed.Choose());
        using var folder = new RenderedFolder { Renderer = new(Modules.AllKinds, TimeProvider.System) { Program = new(["absent"]) } };
        folder.Write(Files);
        var messages = new HashSet<string>();
        for (var round = 0; round < rounds; round++)
        {
            var (path, content) = Files[random.Next(Files.Length)];
            var at = random.Next(content.Length);
            var damaged = content.Remove(at, random.Next(Math.Min(12, content.Length - at))).Insert(at, Pieces[random.Next(Pieces.Length)]);
            folder.Write((path, damaged));

            var thrown = Record.Exception(() => messages.UnionWith(folder.Read("root").Findings.Select(finding => finding.Message)));

            Assert.True(thrown is null, $"{path}:\n{damaged}\n{thrown}");
            folder.Write((path, content));
        }

        Assert.True(messages.Count > 10, "The edits did not reach the checks");
    }
}
