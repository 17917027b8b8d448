using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>
/// Validation before a commit must read the same files that the operator reads after the commit. No file may escape validation because of
/// its name.
/// </summary>
[Tier(Tier.Test)]
public sealed class WorkingFolderTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    private readonly ManifestRenderer _renderer = new([], TimeProvider.System);

    [Fact]
    public async Task Commit_and_working_folder_readers_return_the_same_files_and_findings()
    {
        File.CreateSymbolicLink(Path.Combine(_repository.Work, "link.yaml"), "a.yaml");
        File.CreateSymbolicLink(Path.Combine(_repository.Work, "folder"), "clusters");
        _repository.Commit(
            "All kinds of names",
            ("a.yaml", "a: 1\n"),
            (".hidden.yaml", "a: 2\n"),
            (".folder/b.yml", "a: 3\n"),
            ("UPPER.YAML", "a: 4\n"),
            ("clash.yaml", "a: 5\n"),
            ("Clash.yaml", "a: 6\n"),
            ("a-b/c.yaml", "a: 7\n"),
            ("a/c.yaml", "a: 8\n"),
            ("notes.txt", "no document\n"),
            ("large.yaml", new string('\0', 1024 * 1024 + 1))
        );

        var (committed, local) = await ReadBothAsync();

        Assert.Equal(
            [".folder/b.yml", ".hidden.yaml", "UPPER.YAML", "a-b/c.yaml", "a.yaml", "a/c.yaml"],
            committed.Files.Select(file => file.Path).Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            ["entry-case-clash", "entry-case-clash", "entry-symlink", "entry-symlink", "file-too-large"],
            committed.Findings.Select(finding => finding.Rule).Order(StringComparer.Ordinal)
        );
        AssertSame(committed, local);
    }

    [Fact]
    public async Task Both_readers_skip_files_matched_by_gitopsignore()
    {
        _repository.Commit(
            "Base, overlays and a chart",
            (".gitopsignore", "# rendered elsewhere\ncharts/\n/base/*\n!/base/kept.yaml\n"),
            ("charts/x/templates/a.yaml", "{{ if }}\n"),
            ("base/a.yaml", "a: 1\n"),
            ("base/kept.yaml", "a: 2\n"),
            ("prod/.gitopsignore", "*.tmpl.yaml\n/top.yaml\n"),
            ("prod/a.yaml", "a: 3\n"),
            ("prod/top.yaml", "a: 4\n"),
            ("prod/deep/top.yaml", "a: 5\n"),
            ("prod/deep/b.tmpl.yaml", "a: 6\n"),
            ("b.tmpl.yaml", "a: 7\n")
        );

        var (committed, local) = await ReadBothAsync();

        Assert.Equal(
            ["b.tmpl.yaml", "base/kept.yaml", "prod/a.yaml", "prod/deep/top.yaml"],
            committed.Files.Select(file => file.Path).Order(StringComparer.Ordinal)
        );
        Assert.Empty(committed.Findings);
        AssertSame(committed, local);

        // The ignore rules also apply if the operator reads only a subdirectory.
        var below = (RevisionFiles.Read)(await OpenAsync("base"));
        Assert.Equal(["base/kept.yaml"], below.Files.Select(file => file.Path));
    }

    private async Task<(RevisionFiles.Read Committed, RevisionFiles.Read Local)> ReadBothAsync()
    {
        var scratch = Directory.CreateDirectory(_repository.Folder("scratch")).FullName;
        var folder = new WorkingFolder(_repository.Work, _repository.Work, _renderer);
        return (
            (RevisionFiles.Read)await OpenAsync(""),
            (RevisionFiles.Read)folder.Read(scratch, RenderMode.Auto, RepositoryIdentity.Unknown)
        );
    }

    private async Task<RevisionFiles> OpenAsync(string path)
    {
        using var mirror = GitMirror.Open(
            _repository.Folder($"mirror-{path}"),
            new() { Url = _repository.FileUrl, Path = path },
            _network,
            _renderer
        );
        Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token));
        return mirror.ReadFiles(mirror.Revision!);
    }

    private static void AssertSame(RevisionFiles.Read committed, RevisionFiles.Read local)
    {
        Assert.Equal(committed.Files.Select(Describe), local.Files.Select(Describe));
        Assert.Equal(committed.Findings, local.Findings);

        static string Describe(SourceFile file) => $"{file.Path} {file.BlobId} {file.Content.Length}";
    }
}
