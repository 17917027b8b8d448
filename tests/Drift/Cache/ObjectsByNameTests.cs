namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class ObjectsByNameTests
{
    [Fact]
    public void Prefix_lookup_returns_only_matches_in_the_given_namespace()
    {
        var objects = Of("a/orders", "a/orders-0", "a/orders-0-boot", "a/orders-10", "a/orders.x", "a/order-0", "b/orders-0", "A/orders-0");

        Assert.Equal(["a/orders-0", "a/orders-0-boot", "a/orders-10"], Beginning(objects, "a", "orders-"));
        Assert.Equal(["b/orders-0"], Beginning(objects, "b", ""));
        Assert.Empty(Beginning(objects, "a", "orders-2"));
        Assert.Empty(Beginning(objects, "", "orders-"));
        Assert.Empty(Beginning(ObjectsByName<V1ConfigMap>.Empty, "a", ""));
    }

    [Fact]
    public void Replacing_or_removing_an_object_returns_an_updated_copy()
    {
        var before = Of("a/one", "a/two");
        var newer = new V1ConfigMap();
        var after = before.With(new("a", "one"), newer);

        Assert.Same(newer, after[new("a", "one")]);
        Assert.NotSame(newer, before[new("a", "one")]);
        Assert.Equal(2, after.Count);
        Assert.Equal(["a/two"], Beginning(after.Without(new("a", "one")), "a", ""));
        Assert.Null(after.Without(new("a", "one")).GetValueOrDefault(new("a", "one")));
        Assert.Equal(after.Count, after.Without(new("a", "three")).Count);
    }

    private static ObjectsByName<V1ConfigMap> Of(params string[] keys) =>
        keys.Select(key => key.Split('/'))
            .Aggregate(ObjectsByName<V1ConfigMap>.Empty, (objects, key) => objects.With(new(key[0], key[1]), new()));

    private static IEnumerable<string> Beginning(ObjectsByName<V1ConfigMap> objects, string @namespace, string prefix) =>
        objects.ListByPrefix(@namespace, prefix).Select(entry => entry.Key.ToString());
}
