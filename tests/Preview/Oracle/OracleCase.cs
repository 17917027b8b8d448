namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>A change of <see cref="ShopManifests"/>. Only the webhook decides whether it is harmful.</summary>
internal sealed record OracleCase(int Number, params ManifestEdit[] Edits)
{
    public string Name => $"case-{Number}";

    public static ManifestEdit[] ListEdits() =>
        [.. MonitorEditCatalog.List(), .. ServerEditCatalog.List(), .. RuleEditCatalog.List(), .. RouteEditCatalog.List()];

    /// <summary>Draws edits without repeating one, and adds an edit of another manifest to every fifth case on average.</summary>
    public static List<OracleCase> Generate(int seed, int count)
    {
        var random = new Random(seed);
        var edits = ListEdits();
        random.Shuffle(edits);
        List<OracleCase> cases = [];
        foreach (var (number, edit) in edits.Take(count).Index())
        {
            var others = Array.FindAll(edits, other => other.Resource != edit.Resource);
            cases.Add(random.Next(5) == 0 ? new(number, edit, others[random.Next(others.Length)]) : new(number, edit));
        }

        return cases;
    }

    public override string ToString() => string.Join(" and ", Edits.AsEnumerable());
}
