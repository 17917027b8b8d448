namespace GitOpsOperator.Reconcile.Tests.Plans;

public sealed class DiffTextTests
{
    [Fact]
    public void Long_lines_are_shortened_to_their_difference()
    {
        var start = new string('a', 300);
        var text = new StringBuilder();

        DiffText.WriteText(text, [new("rules", [$"-{start} > 2", $"+{start} > 1"])]);

        Assert.Matches(@"-…a{1,50} > 2\n  \+…a{1,50} > 1\n", $"{text}");
    }
}
