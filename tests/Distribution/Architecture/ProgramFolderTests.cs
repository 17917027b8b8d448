namespace GitOpsOperator.Distribution.Tests.Architecture;

/// <summary>
/// Checks the dependencies between the folders of <c>src/Operator</c>. The code that collects state and the code that displays it
/// communicate through the State folder.
/// </summary>
public sealed class ProgramFolderTests
{
    private const string Program = "GitOpsOperator.Operator";
    private const string State = $"{Program}.State";
    private const string Outputs = $"{Program}.Outputs";

    private static readonly Dictionary<string, IReadOnlySet<string>> Uses = SourceFolders.Uses("Operator", Program);

    [Fact]
    public void Operator_folders_have_no_dependency_cycle()
    {
        var cycle = SourceFolders.CycleIn(Uses);

        Assert.True(cycle is null, $"a cycle: {string.Join(" → ", cycle ?? [])}");
    }

    [Fact]
    public void State_folder_depends_on_no_other_folder() => Assert.Empty(Uses[State]);

    [Fact]
    public void Output_folders_depend_only_on_State_and_on_each_other()
    {
        var outputs = Uses.Where(entry => SourceFolders.IsWithin(entry.Key, Outputs)).ToList();

        // The five outputs are the status branch, custom resources, Events, HTTP and the web UI.
        Assert.True(outputs.Count >= 5, string.Join(", ", outputs.Select(entry => entry.Key)));
        Assert.All(outputs, output =>
            Assert.All(output.Value, used => Assert.True(used == State || SourceFolders.IsWithin(used, Outputs), used))
        );
    }

    [Fact]
    public void Cycle_detection_returns_the_full_path_of_the_cycle()
    {
        var uses = new Dictionary<string, IReadOnlySet<string>>
        {
            ["start"] = new HashSet<string> { "a", "leaf" },
            ["a"] = new HashSet<string> { "leaf", "b" },
            ["b"] = new HashSet<string> { "c" },
            ["c"] = new HashSet<string> { "a" },
            ["leaf"] = new HashSet<string>(),
        };

        Assert.Equal(["a", "b", "c", "a"], SourceFolders.CycleIn(uses));
        Assert.Null(SourceFolders.CycleIn(uses.Where(entry => entry.Key != "c").ToDictionary()));
    }
}
