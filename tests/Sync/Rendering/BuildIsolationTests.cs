using GitOpsOperator.Operator;
using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Sync.Rendering.Kustomize;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>A build uses no network, plugin or file outside the repository, stays within its limits, and reveals no Secret.</summary>
[Tier(Tier.Long)]
public sealed class BuildIsolationTests : IDisposable
{
    private const string Password = "correct-horse-battery";

    private readonly RenderedFolder _folder = new RenderedFolder().Write(("etcd.yaml", Etcd()));
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public BuildIsolationTests() => _server.Start();

    private string ServerUrl => $"http://{_server.LocalEndpoint}/a.yaml";

    public void Dispose()
    {
        _server.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Remote_base_is_skipped_with_a_warning_and_patches_for_its_objects_are_ignored()
    {
        var kustomization = $$"""
            resources:
              - {{ServerUrl}}?token={{Password}}
              - etcd.yaml
            patchesStrategicMerge: [patches.yaml]
            configMapGenerator: [{name: remote, behavior: merge, literals: [a=b]}]
            """;
        const string Remote = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: remote}\nspec: {replicas: 2}\n";
        _folder.Write(("kustomization.yaml", kustomization), ("patches.yaml", $"{Remote}---\n{EtcdPatch("size: 5")}"));

        var reading = _folder.Read("");

        Assert.Equal("5", reading.Field("default/orders", "spec.size"));
        Assert.Equal(["kustomization.yaml:2"], reading.Locate("remote-base"));
        Assert.DoesNotContain(Password, string.Concat(reading.Findings), StringComparison.Ordinal);
        Assert.False(_server.Pending());
    }

    [Theory]
    [InlineData("patches: [{path: URL}]")]
    [InlineData("Patches: [{PATH: URL}]")]
    [InlineData("patchesStrategicMerge: [URL]")]
    [InlineData("configMapGenerator: [{name: a, files: [key=URL]}]")]
    [InlineData("openapi: {path: URL}")]
    [InlineData("transformers: ['{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: \"URL\"}']")]
    [InlineData("transformers: ['{apiVersion: example.com/v1, kind: Exec, metadata: {name: a}}']")]
    [InlineData("bases: [../outside]")]
    [InlineData("bases: [OUTSIDE]")]
    [InlineData("bases: [link]")]
    [InlineData("configMapGenerator: [{name: a, files: [link/rule.yaml]}]")]
    public void Url_plugin_or_path_outside_the_repository_is_refused_before_Kustomize_starts(string field)
    {
        var outside = Path.GetFullPath(Path.Combine(_folder.Root, "..", "outside"));
        field = field.Replace("URL", ServerUrl, StringComparison.Ordinal).Replace("OUTSIDE", outside, StringComparison.Ordinal);
        _folder.Write(
            ("kustomization.yaml", $"resources: [etcd.yaml]\n{field}"),
            ("../outside/kustomization.yaml", "resources: [rule.yaml]"),
            ("../outside/rule.yaml", Rule())
        );
        Directory.CreateSymbolicLink(Path.Combine(_folder.Root, "link"), "../outside");

        Assert.Equal(["kustomization.yaml:2 build-failed"], _folder.Read("").Errors);
        Assert.Equal(0, _folder.Renderer.BuildCount);
    }

    [Fact]
    public void Patch_with_a_misspelled_cluster_name_fails_the_build_despite_a_remote_base()
    {
        _folder.Write(
            ("kustomization.yaml", $"resources: [{ServerUrl}, etcd.yaml]\npatches: [{{path: size.yaml}}]"),
            ("size.yaml", EtcdPatch("size: 5", "odrers"))
        );

        Assert.EndsWith(" build-failed", Assert.Single(_folder.Read("").Errors), StringComparison.Ordinal);
    }

    [Fact]
    public void Helm_chart_and_generator_plugin_are_skipped_with_a_warning()
    {
        _folder.Write(
            ("kustomization.yaml", "resources: [etcd.yaml]\nhelmCharts: [{name: web}]\ngenerators: [secrets.yaml]"),
            ("secrets.yaml", "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: secrets}\nfiles: [secret.enc.yaml]")
        );

        var reading = _folder.Read("");

        Assert.Equal(["default/orders"], reading.Names);
        Assert.Equal(["kustomization.yaml:2"], reading.Locate("helm-skipped"));
        Assert.Equal(["kustomization.yaml:3"], reading.Locate("plugin-skipped"));
    }

    [Fact]
    public async Task Offline_process_cannot_connect_while_the_operator_still_can()
    {
        var port = ((IPEndPoint)_server.LocalEndpoint).Port;
        var connect = new ProcessStartInfo("/bin/bash", ["-c", $"exec 3<>/dev/tcp/127.0.0.1/{port}"]) { RedirectStandardError = true };

        using var offline = OfflineProcess.Start(connect);
        await offline.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.False(_server.Pending());

        using var ordinary = Process.Start(connect)!;
        await ordinary.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal((1, 0), (offline.ExitCode, ordinary.ExitCode));
    }

    [Theory]
    [InlineData($"secretGenerator: [{{name: a, literals: [{Password}]}}]", "build-failed")]
    [InlineData(
        $"secretGenerator: [{{name: a, literals: [key={Password}]}}]\nreplacements: [{{source: {{kind: Secret, fieldPath: data.key}}, "
            + "targets: [{select: {kind: EtcdCluster}, fieldPaths: [spec.version]}]}]",
        "secret-in-manifest"
    )]
    public void Value_of_a_generated_Secret_never_appears_in_a_finding(string fields, string rule)
    {
        _folder.Write(("kustomization.yaml", $"resources: [etcd.yaml]\n{fields}"));

        var reading = _folder.Read("");

        var finding = Assert.Single(reading.Findings);
        Assert.Equal(rule, finding.Rule);
        Assert.Empty(reading.Names);
        Assert.DoesNotContain(Password, finding.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToBase64String(Encoding.UTF8.GetBytes(Password)), finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("while :; do :; done", "limits.maxReadSeconds")]
    [InlineData("i=0; while [ $i -lt 2000 ]; do echo 0123456789; i=$((i+1)); done >\"$4\"", "limits.maxTotalBytes")]
    public void Build_that_exceeds_a_limit_is_aborted_and_names_the_setting(string script, string setting)
    {
        var program = Path.Combine(_folder.Write(("program", $"#!/bin/sh\n{script}\n")).Root, "program");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        var budget = new BuildBudget(new() { MaxReadSeconds = 1, MaxTotalBytes = 10_000 }, share: null, isPullRequest: true);
        var exit = new KustomizeProgram([program]).Run(_folder.Root, Path.Combine(_folder.Root, "output"), budget);

        Assert.True(exit.IsAborted);
        Assert.Contains(setting, exit.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Kustomize_is_aborted_when_it_exceeds_the_memory_limit()
    {
        _folder.Write(("kustomization.yaml", "resources: [a.yaml]"), ("a.yaml", ConfigMap("a", $"{{a: {new string('x', 40_000_000)}}}")));

        var budget = new BuildBudget(new RepositoryLimits { MaxMemoryBytes = 128 << 20 }, share: null, isPullRequest: false);
        var exit = KustomizeProgram.FromPath().Run(_folder.Root, Path.Combine(_folder.Root, "output"), budget);

        Assert.Contains("limits.maxMemoryBytes", exit.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Kubectl_is_used_without_kustomize_and_the_absence_of_both_is_an_error()
    {
        using var withKubectl = new RenderedFolder
        {
            Renderer = new(Modules.AllKinds, TimeProvider.System) { Program = new(["absent", "kubectl"]) },
        };
        using var without = new RenderedFolder { Renderer = new(Modules.AllKinds, TimeProvider.System) { Program = new(["absent"]) } };
        (string, string)[] files = [("kustomization.yaml", "resources: [etcd.yaml]\nnamespace: shop"), ("etcd.yaml", Etcd())];

        Assert.Equal(["shop/orders"], withKubectl.Write(files).Read("").Names);
        Assert.Contains("PATH", Assert.Single(without.Write(files).Read("").Findings).Message, StringComparison.Ordinal);
    }
}
