using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Monitoring.Health;

public static class HealthText
{
    private const int MaxNameLength = 100;
    private const int MaxListed = 3;

    /// <summary>Quotes a name that a server has reported. The name is untrusted, so it is shortened to one printable line.</summary>
    public static string Quote(string name)
    {
        var displayName = name.Length <= MaxNameLength ? name : string.Concat(name.EnumerateRunes().Take(MaxNameLength));
        var printableName = MarkdownText.ToPrintable(displayName).Replace('"', '\'');
        var ellipsis = displayName.Length < name.Length ? "…" : "";
        return $"\"{printableName}{ellipsis}\"";
    }

    public static string FormatProblems(IEnumerable<HealthProblem> problems) =>
        ShortList.Join(problems.Select(problem => problem.Text), MaxListed);

    public static string FormatNames(IEnumerable<string> names) =>
        ShortList.Join(names.Distinct().Order(StringComparer.Ordinal).Select(Quote), MaxListed);
}
