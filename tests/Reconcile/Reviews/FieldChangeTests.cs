namespace GitOpsOperator.Reconcile.Tests.Reviews;

public sealed class FieldChangeTests
{
    [Fact]
    public void Empty_parent_that_gains_a_field_is_not_shown_as_removed()
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var tls = none.Add("spec.tls", "{}");

        Assert.Equal("spec.tls.rotate", Assert.Single(FieldChange.Compare(tls, none.Add("spec.tls.rotate", "a"))).Path);
        Assert.Equal("spec.tls", Assert.Single(FieldChange.Compare(tls, none)).Path);
    }
}
