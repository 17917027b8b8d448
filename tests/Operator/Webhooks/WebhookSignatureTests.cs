namespace GitOpsOperator.Operator.Tests.Webhooks;

/// <summary>Only authenticated webhook requests can trigger a poll.</summary>
public sealed class WebhookSignatureTests
{
    private const string Body = """{"ref": "refs/heads/main"}""";

    private static readonly string Digest = WebhookFixture.Hex(Body);

    private static readonly string OfAnother = WebhookFixture.Hex(Body, "another secret");

    [Fact]
    public void Test_signer_reproduces_the_example_from_the_GitHub_documentation() =>
        Assert.Equal(
            ("X-Hub-Signature-256", "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17"),
            WebhookFixture.Signed("Hello, World!")
        );

    [Theory]
    [InlineData("github"), InlineData("gitlab"), InlineData("gitea"), InlineData("bitbucket")]
    public async Task Webhook_requires_a_valid_signature_in_the_header_of_the_configured_provider(string forge)
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, forge);
        await WebhookFixture.FirstPollAsync(host);
        (string Forge, string Name, string Value)[] good =
        [
            ("github", "X-Hub-Signature-256", $"sha256={Digest}"),
            ("gitlab", "X-Gitlab-Token", WebhookFixture.Secret),
            ("gitea", "X-Gitea-Signature", Digest),
            ("bitbucket", "X-Hub-Signature", $"sha256={Digest}"),
        ];
        foreach (var (of, name, value) in good)
        {
            var expected = of == forge ? HttpStatusCode.Accepted : HttpStatusCode.Unauthorized;
            Assert.Equal((of, expected), (of, (await WebhookFixture.CallAsync(host, Body, headers: (name, value))).Code));
        }

        var own = good.Single(sign => sign.Forge == forge);
        string[] bad =
        [
            "",
            " ",
            "sha256=",
            own.Value[..^1],
            own.Value + "0",
            own.Value.ToUpperInvariant(),
            own
                .Value.Replace(Digest, OfAnother, StringComparison.Ordinal)
                .Replace(WebhookFixture.Secret, "another secret", StringComparison.Ordinal),
            forge is "github" or "bitbucket" ? Digest : $"sha256={Digest}",
        ];
        foreach (var value in bad)
        {
            Assert.Equal(
                (value, HttpStatusCode.Unauthorized),
                (value, (await WebhookFixture.CallAsync(host, Body, headers: (own.Name, value))).Code)
            );
        }

        Assert.Equal(HttpStatusCode.Unauthorized, (await WebhookFixture.CallAsync(host, Body)).Code);
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(host, Body, headers: [(own.Name, own.Value), (own.Name, own.Value)])).Code
        );
    }

    [Fact]
    public async Task Modified_body_is_rejected_with_a_reason_that_does_not_reveal_the_secret()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");

        var (code, text) = await WebhookFixture.CallAsync(host, Body + " ", headers: WebhookFixture.Signed(Body));

        Assert.Equal(HttpStatusCode.Unauthorized, code);
        Assert.Contains("X-Hub-Signature-256", text, StringComparison.Ordinal);
        Assert.DoesNotContain(WebhookFixture.Secret, text, StringComparison.Ordinal);
    }

    /// <summary>An empty key would let any client create a valid signature.</summary>
    [Theory]
    [InlineData("github", "", false)]
    [InlineData("github", "\n \n", false)]
    [InlineData("gitlab", "", false)]
    [InlineData("github", "old\nnew\n", true)]
    public async Task Endpoint_returns_404_without_a_secret_and_accepts_either_of_two_secrets(string forge, string secrets, bool exists)
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, forge, secrets);
        await WebhookFixture.FirstPollAsync(host);

        foreach (var secret in (string[])["old", "new"])
        {
            Assert.Equal(
                exists ? HttpStatusCode.Accepted : HttpStatusCode.NotFound,
                (await WebhookFixture.CallAsync(host, Body, headers: WebhookFixture.Signed(Body, exists ? secret : ""))).Code
            );
        }

        Assert.Equal(
            HttpStatusCode.NotFound,
            (await WebhookFixture.CallAsync(host, Body, "other", WebhookFixture.Signed(Body, "old"))).Code
        );

        // The operator reads the secret file on every request.
        world.Write("secret", exists ? "" : "old");
        Assert.Equal(
            exists ? HttpStatusCode.NotFound : HttpStatusCode.Accepted,
            (
                await WebhookFixture.CallAsync(
                    host,
                    Body,
                    headers: forge == "gitlab" ? ("X-Gitlab-Token", "old") : WebhookFixture.Signed(Body, "old")
                )
            ).Code
        );
    }
}
