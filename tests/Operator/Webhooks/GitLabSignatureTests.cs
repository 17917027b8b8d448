using GitOpsOperator.Operator.Webhooks;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Tests.Webhooks;

/// <summary>Tests GitLab's signing token, alone and in combination with the secret token that GitLab sends in plain text.</summary>
public sealed class GitLabSignatureTests
{
    /// <summary>The test vector that the Standard Webhooks libraries use.</summary>
    private const string SigningToken = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private const string Body = """{"test": 2432232314}""";
    private const string Signature = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
    private const long SentAt = 1614265330;

    private static readonly WebhookSignature GitLab = WebhookSignature.All.Single(signature => signature.Forge == "gitlab");

    [Theory]
    [InlineData(0, true), InlineData(300, true), InlineData(-300, true), InlineData(301, false), InlineData(-301, false)]
    public async Task Signature_is_valid_for_five_minutes(int later, bool fits) =>
        Assert.Equal(fits, await FitsAsync(Signed(), [SigningToken], later));

    [Theory]
    [InlineData("webhook-signature", "v1,AAAA " + Signature, true)]
    [InlineData("webhook-signature", "v1,AAAA", false)]
    [InlineData("webhook-signature", "", false)]
    [InlineData("webhook-id", "another", false)]
    [InlineData("webhook-id", "", false)]
    [InlineData("webhook-timestamp", "1614265331", false)]
    [InlineData("webhook-timestamp", "-1", false)]
    [InlineData("webhook-timestamp", "99999999999999999999", false)]
    public async Task Signature_covers_the_webhook_headers(string header, string value, bool fits)
    {
        var request = Signed();
        request.Headers[header] = value;

        Assert.Equal(fits, await FitsAsync(request, [SigningToken]));
    }

    [Fact]
    public async Task Modified_body_fails_verification() => Assert.False(await FitsAsync(Signed(Body + " "), [SigningToken]));

    /// <summary>
    /// GitLab sends both the plain token and a signature if both are configured. Knowing the plain token must not be enough to forge a
    /// request.
    /// </summary>
    [Theory]
    [InlineData("old", Signature, SigningToken + "|old", true)]
    [InlineData("old", "v1,AAAA", SigningToken + "|old", false)]
    [InlineData("old", null, SigningToken + "|old", true)]
    [InlineData("old", Signature, "old", true)]
    [InlineData("old", null, SigningToken, false)]
    [InlineData(SigningToken, null, SigningToken, false)]
    public async Task Plain_token_is_ignored_if_both_sides_support_signatures(string token, string? signature, string secrets, bool fits)
    {
        var request = Signed();
        request.Headers["X-Gitlab-Token"] = token;
        request.Headers["webhook-signature"] = signature;

        Assert.Equal(fits, await FitsAsync(request, secrets.Split('|')));
    }

    /// <summary>An empty key would let any client create a valid signature.</summary>
    [Theory]
    [InlineData("whsec_"), InlineData("whsec_%"), InlineData("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")]
    public void Signing_token_without_a_key_is_rejected(string secret) => Assert.Null(StandardWebhook.DecodeKey(secret));

    private static Task<bool> FitsAsync(HttpRequest request, string[] secrets, int later = 0) =>
        GitLab.VerifyAsync(
            request,
            [.. secrets],
            DateTimeOffset.FromUnixTimeSeconds(SentAt + later),
            TestContext.Current.CancellationToken
        );

    private static HttpRequest Signed(string body = Body)
    {
        var request = new DefaultHttpContext().Request;
        request.Body = new MemoryStream(Encoding.UTF8.GetBytes(body));
        request.Headers["webhook-id"] = "msg_p5jXN8AQM9LWM0D4loKWxJek";
        request.Headers["webhook-timestamp"] = $"{SentAt}";
        request.Headers["webhook-signature"] = Signature;
        return request;
    }
}
