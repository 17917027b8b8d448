using System.Reflection;
using System.Text;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Generates the tables in docs/reference/rules.md. Links in the rules' doc comments are relative to that page.</summary>
public sealed class BlockerReferenceTests
{
    private static readonly Assembly[] Assemblies =
    [
        typeof(BlockerRule).Assembly,
        typeof(OperatorConfiguration).Assembly,
        typeof(GitOpsOperator.Cli.Parsing.CommandLine).Assembly,
        typeof(GitOpsOperator.Monitoring.Steps.ServerBlockers).Assembly,
        .. new OperatorConfiguration().Modules.Select(module => module.GetType().Assembly),
    ];

    /// <summary>Set UPDATE_DOCS=1 to regenerate the tables.</summary>
    [Fact]
    public void Every_blocker_rule_is_documented() => GeneratedPage.PartMatches(Table(), "docs", "reference", "rules.md");

    [Fact]
    public void Blocker_rule_IDs_are_unique() => Assert.Distinct(Rules().Select(field => ((BlockerRule)field.GetValue(null)!).Id));

    private static string Table()
    {
        var comments = new DocComments(Assemblies);
        var text = new StringBuilder();
        foreach (var group in Rules().GroupBy(field => field.DeclaringType!).OrderBy(group => group.Key == typeof(ProposalBlockers)))
        {
            text.Append($"\n### {comments.Summary(group.Key).TrimEnd('.')}\n\n| Rule | Meaning | Remediation |\n|---|---|---|\n");
            foreach (var field in group)
            {
                var meaning = comments.Summary(field);
                var remediation = comments.Remarks(field);
                Assert.False(meaning.Length == 0 || remediation.Length == 0, $"{group.Key.Name}.{field.Name} says too little");
                text.Append($"| `{((BlockerRule)field.GetValue(null)!).Id}` | {meaning} | {remediation} |\n");
            }
        }

        return text.Append('\n').ToString();
    }

    private static IEnumerable<FieldInfo> Rules() =>
        Assemblies
            .Distinct()
            .SelectMany(assembly => assembly.GetTypes())
            .SelectMany(type => type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .Where(field => field.FieldType == typeof(BlockerRule));
}
