using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Operator;
using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Checks the YAML examples that users copy from the README and the manual.</summary>
public sealed partial class YamlExampleTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("yaml-examples-");

    private static IEnumerable<(string Page, string Text)> Examples =>
        RepositoryFiles
            .Find("docs", "*.md")
            .Append("README.md")
            .SelectMany(page => new MarkdownPage(page).YamlBlocks.Select(text => (page, text)));

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>An example counts as complete if it has an <c>apiVersion</c> and a <c>kind</c>. Fragments must omit one of them.</summary>
    [Fact]
    public async Task Complete_manifests_are_valid()
    {
        var manifests = Examples.Where(example => ApiVersion().IsMatch(example.Text) && Kind().IsMatch(example.Text)).ToList();

        Assert.NotEmpty(manifests);
        await Assert.AllAsync(manifests, async example =>
        {
            using var output = new StringWriter();
            var code = await CommandLine.RunAsync(
                ["validate", Save(example.Text)],
                Modules.Create,
                new() { Output = output, Error = output }
            );
            Assert.True(code == 0, $"{example.Page}:\n{output}");
        });
    }

    [Fact]
    public void Configuration_examples_load()
    {
        var configurations = Examples.Where(example => example.Text.StartsWith("# config.yaml", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(configurations);
        Assert.All(configurations, example =>
            ConfigurationReader.ReadWithoutCredentials(Save(WithRepository(example.Text)), _ => null, Modules.Create)
        );
    }

    /// <summary>Every configuration needs a repository, but an example of another section may omit it.</summary>
    private static string WithRepository(string text) =>
        text.Contains("\nrepositories:", StringComparison.Ordinal)
            ? text
            : text + "repositories: [{name: platform, url: https://git.example.com/platform.git}]\n";

    private string Save(string text)
    {
        var path = Path.Combine(_folder.FullName, $"{Guid.NewGuid():N}.yaml");
        File.WriteAllText(path, text);
        return path;
    }

    [GeneratedRegex("^apiVersion:", RegexOptions.Multiline)]
    private static partial Regex ApiVersion();

    [GeneratedRegex("^kind:", RegexOptions.Multiline)]
    private static partial Regex Kind();
}
