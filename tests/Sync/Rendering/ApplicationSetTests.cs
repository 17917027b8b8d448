using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

[Tier(Tier.Check)]
public sealed class ApplicationSetTests : IDisposable
{
    private const string Git = "{git: {repoURL: '" + Url + "', ";
    private const string Directories = "directories: [{path: 'apps/old', exclude: true}, {path: 'apps/*'}]}}";
    private const string List = "{list: {elements: [{path: apps/web, values: {team: red}}]}}";
    private const string Go = "goTemplate: true";

    private readonly RenderedFolder _folder = new RenderedFolder().Write(
        ("apps/web/a.yaml", Rule("a")),
        ("apps/web/nested/b.yaml", Rule("b")),
        ("apps/old/c.yaml", Rule("c"))
    );

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Git + Directories, "{{path}}", "{{ path.basename }}-{{path[0]}}", "", "web-apps/a")]
    [InlineData(Git + Directories, "{{ .path.path }}", "{{index .path.segments 1}}", Go, "web/a")]
    [InlineData(Git + Directories, "{{path}}/nested", "{{path.basenameNormalized}}", "", "web/b")]
    [InlineData(Git + "pathParamPrefix: p, values: {n: 'x-{{p.path[1]}}'}, " + Directories, "{{p.path}}", "{{values.n}}", "", "x-web/a")]
    [InlineData(Git + "template: {spec: {destination: {namespace: own, name: ''}}}, " + Directories, "{{path}}", "shop", "", "own/a")]
    [InlineData(Git + Directories, "{{path}}", "shop", "templatePatch: 'spec: {syncPolicy: {}}'", "shop/a")]
    [InlineData(List, "{{.path}}", "{{.values.team}}", Go, "red/a")]
    [InlineData("{matrix: {generators: [{list: {elements: [{e: a}, {e: b}]}}, " + List + "]}}", "{{path}}", "{{e}}", "", "a/a b/a")]
    public void Generated_Applications_are_read(string generator, string path, string @namespace, string more, string expected)
    {
        _folder.Write(("argocd/set.yaml", ApplicationSet(generator, path, @namespace, more)));

        var reading = _folder.Read("argocd");

        Assert.Empty(reading.Findings);
        Assert.Equal(expected.Split(' '), reading.Names);
    }

    [Fact]
    public void Excluded_folders_and_unselected_subfolders_are_reported_instead_of_read()
    {
        var reading = _folder.Write(("argocd/set.yaml", ApplicationSet(Git + Directories))).Read("");

        Assert.Equal(["shop/a"], reading.Names);
        Assert.Equal(["apps/old/c.yaml:1", "apps/web/nested/b.yaml:1"], reading.Locate("manifest-omitted"));
    }

    [Theory]
    [InlineData("{clusters: {}}", "apps/{{name}}", "shop", "")]
    [InlineData(Git + "files: [{path: 'apps/*/config.json'}]}}", "{{path}}", "shop", "")]
    [InlineData(Git + "revision: v1, " + Directories, "{{path}}", "shop", "")]
    [InlineData("{merge: {generators: [" + Git + Directories + "]}}", "{{path}}", "shop", "")]
    [InlineData("{selector: {matchLabels: {a: b}}, list: {elements: [{path: apps}]}}", "{{path}}", "shop", "")]
    [InlineData(Git + Directories, "{{.path.path}}", "{{ .path.basename | lower }}", Go)]
    [InlineData(Git + Directories, "{{path}}/missing", "shop", "")]
    [InlineData(Git + Directories, "{{path}}", "shop", "templatePatch: 'spec: {destination: {namespace: b}}'")]
    public void Set_that_cannot_be_evaluated_claims_only_its_possible_folders(string generator, string path, string @namespace, string more)
    {
        _folder.Write(("argocd/set.yaml", ApplicationSet(generator, path, @namespace, more)), ("plain/d.yaml", Rule("d")));

        var reading = _folder.Read("");

        Assert.Equal(["default/d"], reading.Names);
        Assert.Equal(["argocd/set.yaml:1"], reading.Locate("source-skipped"));
        Assert.Equal(3, reading.Locate("manifest-omitted").Length);
    }

    [Fact]
    public void Malformed_set_is_an_error()
    {
        _folder.Write(("set.yaml", ApplicationSet(List, more: "generators: []")));

        Assert.Equal(["set.yaml:11 build-failed"], _folder.Read("").Errors);
    }
}
