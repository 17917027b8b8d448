using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>The operator explains where it differs from Flux and Argo CD, and its advice works.</summary>
[Tier(Tier.Test)]
public sealed class DeliveryWarningTests : IDisposable
{
    private readonly RenderedFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("argocd.argoproj.io/hook: Skip"), InlineData("kustomize.toolkit.fluxcd.io/ssa: Ignore")]
    public void Manifest_that_the_other_tool_skips_is_read_with_a_warning(string annotation)
    {
        var reading = _folder
            .Write(("a.yaml", Rule().Replace("spec:", $"  annotations: {{{annotation}}}\nspec:", StringComparison.Ordinal)))
            .Read("");

        Assert.Single(reading.Names);
        Assert.Contains(annotation, Assert.Single(reading.Findings).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("targetNamespace", 1), InlineData("decryption", 0)]
    public void Patch_of_the_generated_root_Kustomization_is_reported(string field, int warnings)
    {
        var patch = $"{{target: {{kind: Kustomization}}, patch: '[{{op: add, path: /spec/{field}, value: a}}]'}}";
        _folder.Write(("a.yaml", $"apiVersion: fluxcd.controlplane.io/v1\nkind: FluxInstance\nspec:\n  kustomize: {{patches: [{patch}]}}"));

        Assert.Equal(warnings, _folder.Read("").Locate("source-differs").Length);
    }

    [Theory, InlineData("annotations", 1), InlineData("labels", 0)]
    public void Secret_variable_is_tolerated_only_in_annotations(string field, int accepted)
    {
        _folder.Write(
            ("root/app.yaml", Flux("app", "./app", "postBuild: {substituteFrom: [{kind: Secret, name: settings}]}")),
            (
                "app/a.yaml",
                Rule().Replace("- alert:", $"- {field}: {{link: 'https://${{DOMAIN}}'}}\n          alert:", StringComparison.Ordinal)
            )
        );

        var reading = _folder.Read("root");

        Assert.Equal("unresolved-variable", Assert.Single(reading.Findings).Rule);
        Assert.Equal(
            accepted,
            reading.Manifests.Count(rule => rule.Fields.Values.Any(value => value.Contains("${DOMAIN}", StringComparison.Ordinal)))
        );
    }

    [Theory, InlineData("42"), InlineData("yes")]
    public void Advice_for_a_variable_that_is_not_a_string_works(string value)
    {
        const string Quoted = "${quote}${SITE}${quote}";
        _folder.Write(("root/app.yaml", Flux("app", "./app", $"postBuild:\n  substitute: {{SITE: '{value}', quote: '\"'}}")));

        Assert.Contains(Read("${SITE}").Findings, finding => finding.Message.Contains(Quoted, StringComparison.Ordinal));
        Assert.Contains(value, Read(Quoted).Field("default/main", "spec.externalLabels.site"), StringComparison.Ordinal);

        FolderReadResult Read(string site) =>
            _folder.Write(("app/a.yaml", Prometheus($"externalLabels:\n    site: \"{site}\""))).Read("root");
    }

    [Fact]
    public void Workaround_for_a_skipped_source_keeps_its_namespace()
    {
        _folder.Write(
            ("set.yaml", ApplicationSet("{clusters: {}}")),
            ("app/a.yaml", Etcd()),
            ("own/kustomization.yaml", "{namespace: shop, resources: [../app/a.yaml]}")
        );

        Assert.Equal(["shop/orders"], _folder.Read("own").Names);
    }
}
