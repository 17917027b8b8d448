using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Tests.Objects;

/// <summary>Error messages of external programs can contain a secret in quoted, escaped or truncated form.</summary>
public sealed class SecretMaskTests
{
    private const string Url = "https://hooks.example/services/T0/B1/XyZ";

    [Theory]
    [InlineData(Url + "\n", """parse "https://hooks.example/services/T0/B1/XyZ\n": net/url: invalid control character in URL""")]
    [InlineData(
        Url + "\n",
        """level=error err="parse \"https://hooks.example/services/T0/B1/XyZ\\n\": net/url: invalid control character" """
    )]
    [InlineData(Url + "%zz", """parse "https://hooks.example/services/T0/B1/XyZ%zz": invalid URL escape "%zz" """)]
    [InlineData(" " + Url, """parse " https://hooks.example/services/T0/B1/XyZ": first path segment in URL cannot contain colon""")]
    [InlineData("se\"cr\\et", """unsupported value "se\"cr\\et" for field token""")]
    [InlineData("se\"cr\\et", """{"error":"se\u0022cr\\et is refused"}""")]
    [InlineData("my-password", "yaml: unmarshal errors:\n  line 3: cannot unmarshal !!str `my-pass...` into int")]
    [InlineData("a/b c", "Get https://example/a%2Fb%20c: no such host")]
    public void Secret_is_masked_completely(string secret, string words)
    {
        var hidden = SecretMask.Redact(words, [secret, "x"]);

        Assert.Contains(SecretMask.Placeholder, hidden, StringComparison.Ordinal);
        foreach (var piece in new[] { "hooks", "XyZ", "%zz", "cr", "my-pass", "a%2F" })
        {
            Assert.DoesNotContain(piece, hidden.Replace(SecretMask.Placeholder, "", StringComparison.Ordinal), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(Url, """level=error err="unsupported scheme for https://hooks.example/services/T0/B1/XyZ in receiver" """)]
    [InlineData("correct horse battery", "cannot use correct horse battery as a token of this receiver")]
    [InlineData(Url + "%zz", """parse "ooks.example/services/T0/B1/XyZ%zz": invalid URL escape in this receiver""")]
    public void Secret_is_masked_wherever_the_message_is_truncated(string secret, string words)
    {
        for (var length = 1; length < words.Length; length++)
        {
            var hidden = SecretMask.Redact(SecretMask.Shorten(words, length), [secret]);

            Assert.EndsWith("…", hidden, StringComparison.Ordinal);
            foreach (var piece in new[] { "hook", "ook", "XyZ", "T0", "horse", "corre" })
            {
                Assert.DoesNotContain(piece, hidden, StringComparison.Ordinal);
            }
        }
    }

    /// <summary>For example, a user might set a password directly as the value of <c>basic_auth</c> instead of in a nested field.</summary>
    [Fact]
    public void Value_quoted_in_an_unmarshal_error_is_masked() =>
        Assert.Equal(
            "line 3: cannot unmarshal !!str `(secret)` into config.BasicAuth, nor !!seq",
            SecretMask.Redact("line 3: cannot unmarshal !!str `hunter2` into config.BasicAuth, nor !!seq", [])
        );

    [Fact]
    public void Message_without_secrets_is_unchanged() =>
        Assert.Equal("no such file \"/etc/ca.crt\"", SecretMask.Redact("no such file \"/etc/ca.crt\"", ["password", "ca"]));
}
