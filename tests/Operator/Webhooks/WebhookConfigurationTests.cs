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
    public void Invalid_webhook_configuration_is_rejected_at_startup(string forge, string secretFile, string listen, string? expected)
    {
        var errors = new WebhookConfiguration { Forge = forge, SecretFile = secretFile }.Validate("webhook", new() { Listen = listen });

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
    public void Webhook_provider_defaults_to_the_pull_request_provider(string forge, string? pulls, string expected) =>
        Assert.Equal(
            expected,
            new WebhookConfiguration { Forge = forge }
                .FindSignatureScheme(pulls is null ? null : new() { Forge = pulls })
                ?.Forge
        );

    [Fact]
    public void Every_pull_request_provider_has_a_webhook_signature_scheme() =>
        Assert.All(ForgeFactory.Kinds, kind => Assert.Contains(WebhookSignature.All, signature => signature.Forge == kind.Name));
}
