using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Compares each shard's complete configuration and the rendering notes with golden files. Set <c>UPDATE_GOLDEN=1</c> to rewrite the files.
/// </summary>
public sealed class RenderingGoldenTests
{
    public static TheoryData<string> Cases => [.. GoldenRenderingCase.Names];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Configuration_of_each_shard_matches_the_golden_file(string name)
    {
        var input = GoldenRenderingCase.Read(name);
        var result = PrometheusConfiguration.Render(input);
        for (var shard = 0; shard < Math.Max(1, input.Spec["shards"].WholeNumber ?? 1); shard++)
        {
            Matches(Path.Combine(name, $"shard-{shard}.yml"), ShardConfiguration.RenderText(result.Configuration!, shard, input.Spec));
        }

        Matches(Path.Combine(name, "notes.txt"), string.Concat(result.Notes.Select(note => $"{note.Job}: {note.Message}\n")));
    }

    private static void Matches(string file, string actual)
    {
        var path = Path.Combine(GoldenRenderingCase.Folder, file);
        if (GoldenFolder.Updating)
        {
            File.WriteAllText(path, actual);
        }

        Assert.Equal(File.Exists(path) ? File.ReadAllText(path) : "", actual);
    }
}
