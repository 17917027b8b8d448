namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class ChartLocationTests
{
    [Theory]
    [InlineData("https://a.example/team", "https://A.example:443/team/", true)]
    [InlineData("https://a.example", "https://a.example/team/stable", true)]
    [InlineData("https://a.example/group%2Fproject", "https://a.example/group%2Fproject/stable", true)]
    [InlineData("https://a.example/team", "https://a.example/team-b", false)]
    [InlineData("https://a.example/team", "http://a.example/team", false)]
    [InlineData("https://a.example/team", "https://a.example:8443/team", false)]
    [InlineData("https://a.example", "https://a.example.b.example", false)]
    [InlineData("https://a.example", "https://a.example@b.example", false)]
    [InlineData("https://a.example", "https://user@a.example", false)]
    [InlineData("https://a.example/team", "https://a.example/team/../b", false)]
    [InlineData("https://a.example/team", "https://a.example/team/%2e%2e/b", false)]
    [InlineData("https://a.example/team", "https://a.example/team/..%2Fb", false)]
    [InlineData("https://a.example/team", "https://a.example/team/..%5Cb", false)]
    [InlineData("https://a.example/team", "https://a.example/team/%252e%252e/b", false)]
    [InlineData("https://a.example/team", "https://a.example/team/..;/b", false)]
    [InlineData("https://a.example", "oci://a.example/team", false)]
    [InlineData("oci://a.example", "https://a.example/v2", false)]
    [InlineData("oci://a.example/team/app", "oci://a.example/team", true)]
    [InlineData("oci://a.example/team/application", "oci://a.example/team", false)]
    [InlineData("oci://a.example/team", "oci://a.example/team/../b", false)]
    [InlineData("oci://a.example/team", "oci+http://a.example/team", false)]
    [InlineData("oci+http://a.example:5000/team", "oci://a.example:5000/team", true)]
    [InlineData("oci://docker.io/team", "oci://registry-1.docker.io/team", true)]
    [InlineData("oci://a.example", "oci", false)]
    [InlineData("oci://a.example", "oci://:password@a.example", false)]
    [InlineData("https://a.example", "", false)]
    public void Location_permits_only_its_origin_and_whole_path_segments(string location, string repository, bool isPermitted)
    {
        using var store = new ChartStore([new(location)], "unused", TimeProvider.System);

        Assert.Equal(isPermitted, store.ExplainRefusal(new(repository, "app", "1.0.0")) is null);
    }

    [Theory]
    [InlineData("oci+http://a.example:5000", "ci", "password", null)]
    [InlineData("a.example/charts", "", null, "url")]
    [InlineData("public", "", null, null)]
    [InlineData("public", "ci", "password", "url")]
    [InlineData("ftp://a.example", "", null, "url")]
    [InlineData("https://ci:hunter2@a.example", "", null, "url")]
    [InlineData("https://a.example/*", "", null, "url")]
    [InlineData("https://a.example/?token=x", "", null, "url")]
    [InlineData("https://a.example", "ci", null, "passwordFile")]
    [InlineData("https://a.example", "", "password", "username")]
    public void Validation_names_the_invalid_field(string url, string username, string? passwordFile, string? field)
    {
        var errors = new ChartLocation(url) { Username = username, PasswordFile = passwordFile }.Validate();

        Assert.Equal(field, errors.SingleOrDefault()?.Split(':')[0]);
    }
}
