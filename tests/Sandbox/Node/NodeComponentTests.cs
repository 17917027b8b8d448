using GitOpsOperator.Sandbox.Binaries;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Tests the node components that do not need Linux namespaces.</summary>
public sealed class NodeComponentTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("node-parts-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("$(A)-$(B)", "1-$(B)")]
    [InlineData("$$(A)", "$(A)")]
    [InlineData("$A", "$A")]
    public void Variables_are_expanded_as_in_Kubernetes(string text, string expected) =>
        Assert.Equal(expected, ContainerEnvironment.Expand(text, new Dictionary<string, string> { ["A"] = "1" }));

    [Fact]
    public void First_restart_is_immediate_and_later_restarts_back_off()
    {
        var backOff = new RestartBackOff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3), TimeSpan.FromMinutes(10));
        var pauses = Enumerable.Range(0, 5).Select(_ => backOff.Next(TimeSpan.FromSeconds(1)).TotalSeconds);
        Assert.Equal([0, 1, 2, 3, 3], pauses);
        Assert.Equal(TimeSpan.Zero, backOff.Next(TimeSpan.FromMinutes(11)));
    }

    [Theory]
    [InlineData("FallbackToLogsOnError", 1, "this run's end")]
    [InlineData("FallbackToLogsOnError", 0, null)]
    [InlineData("File", 1, null)]
    public void Termination_message_falls_back_to_the_log_only_after_a_failure(string policy, int exitCode, string? expected)
    {
        var log = Path.Combine(_folder.FullName, "log");
        File.WriteAllText(log, "an earlier run\nthis run's end\n");
        var start = "an earlier run\n".Length;

        var message = TerminationMessage.Read(
            new V1Container { TerminationMessagePolicy = policy },
            Path.Combine(_folder.FullName, "none"),
            log,
            start,
            exitCode
        );

        Assert.Equal(expected, message);
    }

    [Fact]
    public void Termination_message_is_truncated_to_the_kubelet_limits()
    {
        var log = Path.Combine(_folder.FullName, "log");
        File.WriteAllLines(log, Enumerable.Range(0, 1000).Select(line => $"{line} {new string('x', 5)}"));

        var message = TerminationMessage.Read(
            new V1Container { TerminationMessagePolicy = "FallbackToLogsOnError" },
            Path.Combine(_folder.FullName, "none"),
            log,
            0,
            1
        )!;

        Assert.True(message.Length <= 2048);
        Assert.Equal(80, message.Split('\n').Length);
        Assert.EndsWith("999 xxxxx", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Projected_files_are_updated_by_swapping_one_symlink()
    {
        var folder = Path.Combine(_folder.FullName, "map");
        Assert.True(ProjectedFolder.Write(folder, Files(("a", "1"), ("b", "2"))));
        var first = new FileInfo(Path.Combine(folder, "..data")).LinkTarget;
        Assert.False(ProjectedFolder.Write(folder, Files(("a", "1"), ("b", "2"))));
        Assert.Equal(first, new FileInfo(Path.Combine(folder, "..data")).LinkTarget);

        Assert.True(ProjectedFolder.Write(folder, Files(("a", "changed"))));

        Assert.NotEqual(first, new FileInfo(Path.Combine(folder, "..data")).LinkTarget);
        Assert.Equal("changed", File.ReadAllText(Path.Combine(folder, "a")));
        Assert.Equal("..data/a", new FileInfo(Path.Combine(folder, "a")).LinkTarget);
        Assert.False(Path.Exists(Path.Combine(folder, "b")));
    }

    [Fact]
    public void Image_is_resolved_by_product_and_tag_regardless_of_registry()
    {
        var etcd = Directory.CreateDirectory(Path.Combine(_folder.FullName, "etcd", "3.5.16")).FullName;
        File.WriteAllText(Path.Combine(etcd, "etcd"), "");
        var images = new ImageBinaries(_folder.FullName);

        Assert.Equal(etcd, images.Resolve("gcr.io/etcd-development/etcd:v3.5.16").Files["/usr/local/bin"]);
        Assert.Equal(etcd, images.Resolve("localhost:5000/etcd:v3.5.16-amd64@sha256:00").Files["/usr/local/bin"]);
        Assert.Contains(
            "there is 3.5.16",
            Assert.Throws<UnknownImageException>(() => images.Resolve("etcd:v3.6.0")).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "no programs for \"nginx\"",
            Assert.Throws<UnknownImageException>(() => images.Resolve("nginx:1")).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Alertmanager_image_mounts_templates_only_if_the_release_has_them()
    {
        var release = _folder.CreateSubdirectory("alertmanager/0.33.1");
        File.WriteAllText(Path.Combine(release.FullName, "alertmanager"), "");
        var images = new ImageBinaries(_folder.FullName);
        Assert.DoesNotContain("/usr/share", images.Resolve("alertmanager:v0.33.1").Files);

        var templates = release.CreateSubdirectory("share");

        Assert.Equal(templates.FullName, images.Resolve("alertmanager:v0.33.1").Files["/usr/share"]);
    }

    [Fact]
    public void Exporter_image_runs_the_installed_release_for_any_tag()
    {
        const string Image = "docker.io/oliver006/redis_exporter:v1.80.0";
        var images = new ImageBinaries(_folder.FullName);
        Assert.Throws<UnknownImageException>(() => images.Resolve(Image));

        var program = Path.Combine(_folder.CreateSubdirectory("redis_exporter/1.86.0").FullName, "redis_exporter");
        File.WriteAllText(program, "");

        var content = images.Resolve(Image);
        Assert.Equal(program, content.Files[Assert.Single(content.Entrypoint)]);
    }

    private static Dictionary<string, byte[]> Files(params (string Name, string Text)[] files) =>
        files.ToDictionary(file => file.Name, file => System.Text.Encoding.UTF8.GetBytes(file.Text));
}
