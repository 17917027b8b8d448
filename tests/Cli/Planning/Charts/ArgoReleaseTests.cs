using GitOpsOperator.OperatorKit.Charts;
using static GitOpsOperator.OperatorKit.Charts.ReleaseCheckout;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>A changed Helm source is rendered with the chart, name and values that Argo CD would use.</summary>
[Tier(Tier.Test)]
public sealed class ArgoReleaseTests
{
    [Fact]
    public async Task Values_follow_the_precedence_of_Argo_CD()
    {
        const string Options = """
            helm: {releaseName: named, ignoreMissingValueFiles: true,
              valueFiles: [large.yaml, $git/values/app.yaml, $git/missing.yaml, $other/private.yaml],
              values: 'ignored: true', valuesObject: {inline: inline, parameter: inline},
              parameters: [{name: parameter, value: 'a,$ARGOCD_APP_NAME'}, {name: text, value: '1', forceString: true}]}
            """;
        await using var checkout = await StartAsync();
        var references = $"{{repoURL: '{Url}', targetRevision: main, ref: git}}, {{repoURL: 'https://git.example/other.git', ref: other}}";
        checkout.CommitBase(
            ("app.yaml", RemoteApplication(checkout, "1.0.0", Options, references)),
            ("values/app.yaml", "file: old\ninline: file")
        );

        var change = await checkout.RenderOneAsync(("values/app.yaml", "file: new\ninline: file"));

        Assert.Equal("ConfigMap shop/named", $"{Assert.Single(change.After!.Objects)}");
        Assert.Equal(
            """{"chart":"1.0.0","file":"new","inline":"inline","parameter":"a,app","size":"large","text":"1"}""",
            $"{ValuesOf(change.After)}"
        );
        Assert.Contains("$other/private.yaml", Assert.Single(change.NotChecked));
    }

    [Fact]
    public async Task Umbrella_chart_of_an_ApplicationSet_is_rendered_with_its_dependency()
    {
        await using var checkout = await StartAsync();
        (string, string?)[] Umbrella(string version) =>
            LocalChart("apps/stack", "", $"dependencies: [{{name: echo, version: {version}, repository: '{checkout.Server.Url}'}}]");
        var set = ApplicationSet($"{{git: {{repoURL: '{Url}', revision: main, directories: [{{path: 'apps/*'}}]}}}}");
        checkout.CommitBase([("set.yaml", set.Replace("name: '{{path}}'", "name: '{{path.basename}}'")), .. Umbrella("1.0.0")]);

        var change = await checkout.RenderOneAsync(Umbrella("1.1.0"));

        Assert.Equal("stack 0.1.0 (echo-1.0.0) → 0.1.0 (echo-1.1.0)", change.DescribeVersions());
        Assert.Equal(["1.0.0", "1.1.0"], [ValuesOf(change.Before)["chart"].Text!, ValuesOf(change.After)["chart"].Text!]);
    }

    [Fact]
    public async Task Last_of_duplicate_keys_in_the_output_is_used()
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase([("app.yaml", Application("app")), .. LocalChart("app")]);

        var change = await checkout.RenderOneAsync(LocalChart("app", "kind: Service\nvalues: {a: {b: 1}, a: {c: 2}}"));

        Assert.Equal("""{"a":{"c":2}}""", $"{ValuesOf(change.After)}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Applications_that_a_chart_renders_are_followed(bool hasRootApplication)
    {
        await using var checkout = await StartAsync();
        checkout.Options = checkout.Options with { RootValues = ["root/prod.yaml"] };
        var child = RemoteApplication(
            checkout,
            "{{ .Values.version }}",
            "helm: {valueFiles: [$git/values.yaml]}",
            $"{{repoURL: '{Url}', ref: git}}"
        );
        var root = Application("root", "helm: {valueFiles: [prod.yaml]}").Replace("name: app,", "name: root,");
        checkout.CommitBase([
            .. LocalChart("root", child),
            ("root/prod.yaml", "version: 1.0.0"),
            ("values.yaml", "a: 1"),
            ("root.yaml", hasRootApplication ? root : ""),
        ]);

        var valuesChange = await checkout.RenderOneAsync(("values.yaml", "a: 2"));
        var changes = await checkout.RenderAsync(("root/prod.yaml", "version: 1.1.0"));

        Assert.Equal(2, ValuesOf(valuesChange.After)["a"].WholeNumber);
        Assert.Equal("echo 1.0.0 → 1.1.0", changes.Single(change => change.Name == "app").DescribeVersions());
    }

    [Theory]
    [InlineData("secrets://../env/app.yaml")]
    [InlineData("../env/app.yaml")]
    public async Task Edit_of_an_encrypted_values_file_is_reported_as_not_checked(string reference)
    {
        await using var checkout = await StartAsync();
        var application = RemoteApplication(checkout, "main", $"helm: {{valueFiles: ['{reference}']}}")
            .Replace($"'{checkout.Server.Url}', chart: echo", $"'{Url}', path: chart");
        checkout.CommitBase([("app.yaml", application), .. LocalChart("chart"), ("env/app.yaml", "a: ENC[AES256_GCM,data:1]\nsops: {}")]);

        var change = await checkout.RenderOneAsync(("env/app.yaml", "a: ENC[AES256_GCM,data:2]\nsops: {}"));

        Assert.Equal("{}", $"{ValuesOf(change.After)}");
        Assert.Contains("the change to the values that are secret or not in Git", change.NotChecked);
    }

    [Fact]
    public async Task Values_that_embed_an_encrypted_manifest_are_rendered()
    {
        const string Embedded = "extra:\n  data: 'ENC[AES256_GCM,data:1]'\n  sops: {}\n";
        await using var checkout = await StartAsync();
        var reference = $"{{repoURL: '{Url}', targetRevision: main, ref: git}}";
        var application = RemoteApplication(checkout, "1.0.0", "helm: {valueFiles: [$git/env/shop.yaml]}", reference);
        checkout.CommitBase(("app.yaml", application), ("env/shop.yaml", $"{Embedded}retention: 10d"));

        var change = await checkout.RenderOneAsync(("env/shop.yaml", $"{Embedded}retention: 1d"));

        Assert.Equal("1d", ValuesOf(change.After)["retention"].Text);
    }

    [Fact]
    public async Task Error_of_Helm_names_the_values_file()
    {
        await using var checkout = await StartAsync();
        var reference = $"{{repoURL: '{Url}', targetRevision: main, ref: git}}";
        var application = RemoteApplication(checkout, "1.0.0", "helm: {valueFiles: [$git/env/shop.yaml]}", reference);
        checkout.CommitBase(("app.yaml", application), ("env/shop.yaml", "a: 1"));

        var change = Assert.Single(await checkout.RenderAsync(("env/shop.yaml", "a: [")));

        Assert.Contains("env-shop.yaml", change.AfterFailure);
    }

    [Theory]
    [InlineData("kube-prometheus-stack/values.yaml", "a: 2", true)]
    [InlineData("values/kps.yaml", "prometheus: {prometheusSpec: {retention: 1d}}", true)]
    [InlineData("values/shop.yaml", "replicas: 2", false)]
    public async Task Chart_that_cannot_render_its_Applications_hides_their_changes(string path, string values, bool mayInstallServers)
    {
        await using var checkout = await StartAsync();
        var child = RemoteApplication(checkout, "{{ required \"no version\" .Values.version }}");
        checkout.CommitBase([.. LocalChart("root", child), (path, "a: 1")]);

        var change = Assert.Single(await checkout.RenderAsync((path, values)));

        Assert.Equal((true, mayInstallServers), (change.HidesReleases, change.MayInstallServers));
        Assert.Contains("no version", change.AfterFailure);
    }

    [Fact]
    public async Task Application_for_an_unknown_destination_is_doubtful_until_the_cluster_is_named()
    {
        await using var checkout = await StartAsync();
        string Remote(string version) => RemoteApplication(checkout, version).Replace("in-cluster", "west");
        checkout.CommitBase(("app.yaml", Remote("1.0.0")));

        var change = Assert.Single(await checkout.RenderAsync(("app.yaml", Remote("1.1.0"))));

        Assert.True(change is { IsOutsidePath: true, IsEnabled: false });
        Assert.Contains("argoDestinations", change.AfterFailure);
    }

    [Theory]
    [InlineData("repoURL: 'oci://registry.test/charts/shop', path: .", "1.1.0")]
    [InlineData("repoURL: 'oci://registry.test/charts/shop', chart: shop", "1.1.0")]
    [InlineData("repoURL: 'oci://registry.test/charts/shop', chart: old, path: .", "1.1.0")]
    [InlineData("repoURL: 'registry.test/charts', chart: shop", "1.1.0@DIGEST")]
    [InlineData("repoURL: 'oci://registry.test/charts/shop', path: .", "DIGEST")]
    public async Task OCI_source_is_rendered_in_each_form(string source, string revision)
    {
        await using var checkout = await StartAsync();
        var host = new Uri(checkout.Server.Origin).Authority;
        string Define(string version) =>
            RemoteApplication(checkout, version)
                .Replace($"repoURL: '{checkout.Server.Url}', chart: echo", source.Replace("registry.test", host));
        checkout.PushOciChart("charts/shop", "1.0.0");
        var digest = checkout.PushOciChart("charts/shop", "1.1.0");
        checkout.CommitBase(("app.yaml", Define("1.0.0")));

        var change = await checkout.RenderOneAsync(("app.yaml", Define(revision.Replace("DIGEST", digest))));

        Assert.Equal("shop 1.0.0 → 1.1.0", change.DescribeVersions());
    }

    [Theory]
    [InlineData("root/templates/all.yaml", false)]
    [InlineData("root/values.yaml", false)]
    [InlineData("root/values.yaml", true)]
    public async Task Application_that_the_default_values_disable_needs_the_root_values(string editedFile, bool hasRootValues)
    {
        await using var checkout = await StartAsync();
        checkout.Options = checkout.Options with { RootValues = hasRootValues ? ["prod.yaml"] : [] };
        var child = RemoteApplication(checkout, "{{ .Values.version | default \"1.0.0\" }}");
        (string Path, string? Text)[] files =
        [
            .. LocalChart("root", $"{{{{- if .Values.monitoring }}}}\n{child}\n{{{{- end }}}}"),
            ("root/values.yaml", "version: 1.0.0"),
            ("prod.yaml", "monitoring: true"),
        ];
        checkout.CommitBase(files);

        var changes = await checkout.RenderAsync(
            (editedFile, files.Single(file => file.Path == editedFile).Text!.Replace("1.0.0", "1.1.0"))
        );

        var failure = changes.Single(change => change.Name == "root").AfterFailure ?? "";
        Assert.Equal(hasRootValues, changes.Any(change => change.After?.Version == "1.1.0"));
        Assert.Equal(!hasRootValues, failure.Contains("helm.rootValues", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Unsupported_generator_is_named_instead_of_its_destination()
    {
        await using var checkout = await StartAsync();
        string Define(string version) =>
            $$$"""
                apiVersion: argoproj.io/v1alpha1
                kind: ApplicationSet
                metadata: {name: app, namespace: argocd}
                spec:
                  generators: [{clusters: {}}]
                  template:
                    metadata: {name: app}
                    spec:
                      destination: {server: '{{server}}', namespace: shop}
                      source: {repoURL: '{{{checkout.Server.Url}}}', chart: echo, targetRevision: {{{version}}} }
                """;
        checkout.CommitBase(("set.yaml", Define("1.0.0")));

        var change = Assert.Single(await checkout.RenderAsync(("set.yaml", Define("1.1.0"))));

        Assert.Contains("uses \"clusters\"", change.AfterFailure);
        Assert.DoesNotContain("operator's configuration", change.AfterFailure);
    }

    [Fact]
    public async Task One_failure_names_an_obstacle_and_the_missing_location()
    {
        await using var checkout = await StartAsync();
        string Define(string version) => RemoteApplication(checkout, version, "helm: {fileParameters: [a]}").Replace("/charts'", "/other'");
        checkout.CommitBase(("app.yaml", Define("1.0.0")));

        var change = Assert.Single(await checkout.RenderAsync(("app.yaml", Define("1.1.0"))));

        Assert.Matches("fileParameters.*/other.*helm.locations", change.AfterFailure);
    }

    [Fact]
    public async Task Edit_of_values_that_an_unknown_mirror_may_supply_names_the_setting()
    {
        await using var checkout = await StartAsync();
        var reference = "{repoURL: 'https://mirror.example/copy.git', ref: git}";
        var application = RemoteApplication(checkout, "1.0.0", "helm: {valueFiles: [$git/env/shop.yaml]}", reference);
        checkout.CommitBase(("app.yaml", application), ("env/shop.yaml", "a: 1"));

        var change = await checkout.RenderOneAsync(("env/shop.yaml", "a: 2"));

        Assert.Contains(change.NotChecked, input => input.Contains("formerUrls", StringComparison.Ordinal));
    }

    private static string RemoteApplication(ReleaseCheckout checkout, string version, string options = "", string otherSources = "") =>
        $$"""
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata: {name: app, namespace: argocd}
            spec:
              destination: {name: in-cluster, namespace: shop}
              sources: [{repoURL: '{{checkout.Server.Url}}', chart: echo, targetRevision: '{{version}}', {{options.ReplaceLineEndings(
                " "
            )}}}, {{otherSources}}]

            """;
}
