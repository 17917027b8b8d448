using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class FileDriftTests
{
    [Theory]
    [InlineData("- alert: Down\n  expr: up == 2", "expr: up == 0 (rules.yaml:2)", "expr: up == 2 (rules.yaml:2)")]
    [InlineData("- alert: Down", "expr: up == 0 (rules.yaml:2)", null)]
    public void Edited_ConfigMap_shows_the_first_changed_line(string edited, string git, string? live)
    {
        static V1ConfigMap Create(string text) =>
            new V1ConfigMap
            {
                Metadata = new() { Name = "rules" },
                Data = new Dictionary<string, string> { ["rules.yaml"] = text },
            }.Initialize();

        var fact = Assert.Single(FileDrift.Compare(Create("- alert: Down\n  expr: up == 0"), Create(edited)), fact => fact.Path == "data");

        Assert.Equal((git, live), (fact.Git, fact.Live));
    }

    [Fact]
    public void Edited_Secret_shows_no_content()
    {
        static V1Secret Create(string text) =>
            new V1Secret
            {
                Metadata = new() { Name = "config" },
                Data = new Dictionary<string, byte[]> { ["file"] = Encoding.UTF8.GetBytes(text) },
            }.Initialize();

        var fact = Assert.Single(FileDrift.Compare(Create("password: one"), Create("password: two")), fact => fact.Path == "data");

        Assert.DoesNotContain("password", $"{fact}", StringComparison.Ordinal);
    }
}
