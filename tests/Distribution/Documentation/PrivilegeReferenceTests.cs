using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Generates the table of pod privileges in docs/multi-tenancy.md.</summary>
public sealed class PrivilegeReferenceTests
{
    /// <summary>Set UPDATE_DOCS=1 to regenerate the table.</summary>
    [Fact]
    public void Every_privilege_is_documented()
    {
        var rows = PodPrivileges.Names.Select(privilege => $"| `{privilege.Key}` | {privilege.Value} |\n");
        GeneratedPage.PartMatches($"\n| name | gives a pod |\n|---|---|\n{string.Concat(rows)}\n", "docs", "multi-tenancy.md");
    }
}
