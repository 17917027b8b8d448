using System.Text;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>Key ranges must match the ranges that etcdctl creates for <c>--prefix</c> and that etcd compares.</summary>
public sealed class KeyRangeTests
{
    [Theory]
    [InlineData("/orders/", "/orders/", "/orders0")]
    [InlineData("", @"\x00", @"\x00")]
    [InlineData("a\\b", @"a\x5cb", @"a\x5cc")]
    [InlineData("/ä", @"/\xc3\xa4", @"/\xc3\xa5")]
    public void Prefix_range_ends_at_the_next_prefix(string prefix, string key, string end)
    {
        var range = KeyRange.FromPrefix(prefix);

        Assert.Equal((key, end, prefix), (range.Key, range.End, range.Prefix));
        Assert.Equal(range, KeyRange.FromBytes(KeyRange.ToBytes(key), KeyRange.ToBytes(end)));
    }

    [Fact]
    public void Prefix_ending_in_0xff_is_recognized_from_its_range()
    {
        var range = new KeyRange(@"a\xff", "b");

        Assert.Equal(Encoding.UTF8.GetString([(byte)'a', 0xff]), range.Prefix);
    }

    [Fact]
    public void Single_key_and_arbitrary_range_are_not_prefixes()
    {
        Assert.Equal((null, "/a"), (KeyRange.FromKey("/a").Prefix, KeyRange.FromKey("/a").Display));
        Assert.Equal((null, "a to c"), (KeyRange.FromBounds("a", "c").Prefix, KeyRange.FromBounds("a", "c").Display));
    }
}
