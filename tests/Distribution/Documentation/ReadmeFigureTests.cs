namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Generates the figures in README.md from the tables in docs/performance.md.</summary>
public sealed class ReadmeFigureTests
{
    private const string Begin = "<!-- figures -->\n";
    private const string End = "<!-- /figures -->\n";
    private const string Kubelets = "Loading a changed rule on real kubelets";
    private const string Running = "Running one Prometheus";
    private const string Changes = "Scaling and upgrading one cluster";

    /// <summary>Set UPDATE_DOCS=1 to regenerate the table.</summary>
    [Fact]
    public void Readme_repeats_the_measured_figures()
    {
        var figures = $"""

            | On two CPU cores | This operator | Alternative |
            |---|--:|---|
            | Loading a changed rule on real kubelets, 30 monitors | {CompareOperators(Kubelets, "30", "median")} |
            | Loading a changed rule on real kubelets, 3,000 monitors | {CompareOperators(Kubelets, "3,000", "median")} |
            | Memory, 30 monitors | {CompareOperators(Running, "30", "resident memory")} |
            | Memory, 3,000 monitors | {CompareOperators(Running, "3,000", "resident memory")} |
            | Scaling etcd from 3 to 5 members, with `timing.settle: 5s` | {CompareWithEtcdctl("scaling from 3 to 5 members")} |


            """;

        var readme = File.ReadAllText(Checkout.File("README.md"));
        var before = readme[..readme.IndexOf(Begin, StringComparison.Ordinal)];
        var after = readme[readme.IndexOf(End, StringComparison.Ordinal)..];
        GeneratedPage.Matches($"{before}{Begin}{figures}{after}", "README.md");
    }

    private static string CompareOperators(string section, string monitors, string column) =>
        $"{ReadCell(section, monitors, column)} | {ReadCell(section, $"{monitors}, prometheus-operator", column)} with prometheus-operator";

    private static string CompareWithEtcdctl(string row) =>
        $"{ReadCell(Changes, row, "the operator")} | {ReadCell(Changes, row, "etcdctl script")} with an `etcdctl` script";

    /// <summary>Reads a cell of the first table under a heading. The first cell of a row is its name.</summary>
    private static string ReadCell(string section, string row, string column)
    {
        var table = File.ReadLines(Checkout.File("docs", "performance.md"))
            .SkipWhile(line => line != $"### {section}")
            .SkipWhile(line => !line.StartsWith('|'))
            .TakeWhile(line => line.StartsWith('|'))
            .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries))
            .ToList();
        var cells = table.Find(cells => cells[0] == row);
        Assert.True(
            cells is not null && table[0].Contains(column),
            $"Missing '{column}' of '{row}' under '{section}' in docs/performance.md"
        );
        return cells[Array.IndexOf(table[0], column)];
    }
}
