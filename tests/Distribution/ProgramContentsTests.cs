namespace GitOpsOperator.Distribution.Tests;

/// <summary>
/// The sandbox and the demo start the operator as a separate program. If the operator referenced them, they would be included in its image.
/// </summary>
public sealed class ProgramContentsTests
{
    [Fact]
    public void Operator_binary_depends_on_no_sandbox_or_test_project()
    {
        using var dependencies = JsonDocument.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "gitops-operator.deps.json")));
        var projects = dependencies
            .RootElement.GetProperty("libraries")
            .EnumerateObject()
            .Where(library => library.Value.GetProperty("type").GetString() == "project")
            .Select(library => library.Name.Split('/')[0])
            .ToList();

        Assert.Contains("GitOpsOperator.Reconcile", projects);
        var sources = Directory
            .EnumerateFiles(GitOpsOperator.TestKit.Checkout.File("src"), "*.csproj", SearchOption.AllDirectories)
            .Select(path => $"GitOpsOperator.{Path.GetFileNameWithoutExtension(path)}")
            .Append("gitops-operator");
        Assert.Empty(projects.Except(sources));
    }
}
