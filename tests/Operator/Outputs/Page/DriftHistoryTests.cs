using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.OperatorKit.Page;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class DriftHistoryTests
{
    private const string Path = "/clusters/etcd/default/orders";

    private readonly PageSample _sample = new(healthy: 0);

    private DriftLedger Ledger => field ??= new(new(), _sample.Time);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_edit_of_one_field_has_one_entry(bool isRevertObserved)
    {
        await using var page = await ServedPage.StartAsync(_sample);
        string[] authors = ["alice", "bob", "carol", "dave", "erin"];

        foreach (var author in authors)
        {
            ObserveEdit(author);
            ObserveEdit(isRevertObserved ? null : author);
        }

        ObserveEdit(null);
        _sample.Time.Advance(TimeSpan.FromMinutes(5));
        ObserveEdit(null);

        var html = await page.GetAsync(Path);
        Assert.All(authors, author => Assert.Equal(1, html.AsSpan().Count(author)));
    }

    [Fact]
    public async Task Only_the_newest_edits_are_kept()
    {
        await using var page = await ServedPage.StartAsync(_sample);

        foreach (var number in Enumerable.Range(10, 25))
        {
            ObserveEdit($"user{number}");
            ObserveEdit(null);
        }

        var html = await page.GetAsync(Path);
        Assert.Equal(Enumerable.Range(15, 20), Enumerable.Range(10, 25).Where(number => html.Contains($"user{number}")));
    }

    [Fact]
    public async Task Overview_counts_the_reverted_edits_of_the_last_day()
    {
        await using var page = await ServedPage.StartAsync(_sample);
        foreach (var author in (string?[])["alice", null, "bob", null])
        {
            ObserveEdit(author);
        }

        _sample.Time.Advance(TimeSpan.FromHours(1));
        ObserveEdit(null);
        Assert.Matches($"""href="[^"]*orders#drift"[^>]*>2 reverted<""", await page.GetAsync("/"));

        _sample.Time.Advance(TimeSpan.FromDays(1));
        Assert.DoesNotContain("2 reverted", await page.GetAsync("/"), StringComparison.Ordinal);
    }

    /// <param name="author">The field manager that has changed the field, or null if the field matches Git.</param>
    private void ObserveEdit(string? author)
    {
        _sample.Time.Advance(TimeSpan.FromSeconds(1));
        var actor = new FieldActor(author ?? "", "Update", Time: null);
        var fact = new DriftFact("Service/a", "spec.type", DriftClass.Drift, "ClusterIP", "NodePort", actor, Reverts: true, "reverted");
        Ledger.RecordObservation(author is null ? [] : [fact]);
        _sample.Add("platform", PageSample.Converged("orders", 0) with { Drifts = Ledger.Entries });
    }
}
