namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class ApplyPatchTests
{
    [Theory]
    [InlineData("\U0001F525 disk full")]
    [InlineData("caf\u00e9 \u4e16")]
    [InlineData(@"C:\uD83D\uDD25")]
    [InlineData(@"\")]
    public void Patch_preserves_text_without_escaping_emoji_as_surrogate_pairs(string text)
    {
        var map = new V1ConfigMap { Data = new Dictionary<string, string> { ["a"] = text } };

        var body = (string)ApplyPatch.Create(map).Content;

        Assert.Equal(text, KubernetesJson.Deserialize<V1ConfigMap>(body).Data["a"]);
        Assert.Equal(text.Contains("\U0001F525", StringComparison.Ordinal), body.Contains("\U0001F525", StringComparison.Ordinal));
    }
}
