namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Checks that each promise in docs/development/security-tests.md names an existing test.</summary>
public sealed partial class SecurityGuaranteeTests
{
    [Fact]
    public void Every_security_guarantee_references_an_existing_test()
    {
        var sources = Directory
            .EnumerateFiles(Checkout.File("tests"), "*Tests.cs", SearchOption.AllDirectories)
            .ToLookup(path => Path.GetFileNameWithoutExtension(path)!, File.ReadAllText);
        var page = File.ReadAllText(Checkout.File("docs", "development", "security-tests.md"));
        var promises = Promises().Matches(page).SelectMany(table => table.Groups["row"].Captures).Select(row => row.Value).ToList();

        Assert.InRange(promises.Count, 30, 200);
        Assert.All(promises, promise => Assert.Matches(TestName(), promise));
        Assert.All(TestName().Matches(page), test =>
            Assert.Contains(sources[test.Groups["class"].Value], source =>
                source.Contains($" {test.Groups["method"].Value}(", StringComparison.Ordinal)
            )
        );
    }

    [GeneratedRegex(@"^\| promise \| test \|\n\|---\|---\|\n(?<row>\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex Promises();

    [GeneratedRegex("`(?<class>[A-Za-z0-9]+Tests)\\.(?<method>[A-Za-z0-9_]+)`")]
    private static partial Regex TestName();
}
