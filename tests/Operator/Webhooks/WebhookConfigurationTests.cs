using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Webhooks;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.Tests.Webhooks;

public sealed class WebhookConfigurationTests
{
    [Theory]
    [InlineData("github", "/dev/null", "*:8080", null)]
    [InlineData("gerrit", "/dev/null", "*:8080", "^webhook.forge: .*'gerrit'.*: github, gitlab, gitea, bitbucket$")]
    [InlineData("gitlab", "", "*:8080", "^webhook.secretFile: missing")]
    [InlineData("github", "/dev/null", "", @"^webhook: .*http.listen is empty.* \*:8080")]
    public void What_would_never_let_a_forge_in_is_said_at_the_start(string forge, string secretFile, string listen, string? expected)
    {
        var errors = new WebhookConfiguration { Forge = forge, SecretFile = secretFile }.Errors("webhook", new() { Listen = listen });

        if (expected is null)
        {
            Assert.Empty(errors);
        }
        else
        {
            Assert.Matches(expected, Assert.Single(errors));
        }
    }

    [Theory]
    [InlineData("", null, "github"), InlineData("", "gitlab", "gitlab"), InlineData("gitea", "gitlab", "gitea")]
    public void The_forge_of_the_pull_requests_is_the_one_that_calls_unless_another_is_named(
        string forge,
        string? pulls,
        string expected
    ) =>
        Assert.Equal(
            expected,
            new WebhookConfiguration { Forge = forge }
                .Signature(pulls is null ? null : new() { Forge = pulls })
                ?.Forge
        );

    [Fact]
    public void Every_forge_whose_pull_requests_are_read_can_call() =>
        Assert.All(ForgeFactory.Kinds, kind => Assert.Contains(WebhookSignature.All, signature => signature.Forge == kind.Name));
}
