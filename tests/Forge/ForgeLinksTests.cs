namespace GitOpsOperator.Forge.Tests;

public sealed class ForgeLinksTests
{
    [Theory]
    [InlineData("https://github.com/o/n.git", null, "https://github.com/o/n/commit/c", "https://github.com/o/n/blob/c/a/b%20c.yaml")]
    [InlineData("git@gitlab.com:g/s/n.git", null, "https://gitlab.com/g/s/n/-/commit/c", "https://gitlab.com/g/s/n/-/blob/c/a/b%20c.yaml")]
    [InlineData(
        "http://git.example:3000/o/n",
        "gitea",
        "http://git.example:3000/o/n/commit/c",
        "http://git.example:3000/o/n/src/commit/c/a/b%20c.yaml"
    )]
    public void Commit_and_file_links_use_the_URL_format_of_the_Git_provider(string url, string? kind, string commit, string file)
    {
        var links = ForgeLinks.FromUrl(url, kind)!;
        Assert.Equal((commit, file), (links.GetCommitUrl("c"), links.GetFileUrl("c", "a/b c.yaml")));
    }

    [Theory]
    [InlineData("/srv/git/n.git", "github")]
    [InlineData("file:///srv/git/n.git", null)]
    [InlineData("https://git.example/o/n", null)]
    [InlineData("ssh://git@git.example:2222/o/n", "gitea")]
    public void Links_are_omitted_when_the_web_URL_cannot_be_derived(string url, string? kind) =>
        Assert.Null(ForgeLinks.FromUrl(url, kind));
}
