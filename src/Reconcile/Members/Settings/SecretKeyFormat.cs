using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>The format that Kubernetes allows for a key in a Secret.</summary>
public static class SecretKeyFormat
{
    private const int MaxLength = 253;

    public static readonly TextFormat Format = new("secret-key", IsValid, Advice: "");

    public static bool IsValid(string text) =>
        text.Length is > 0 and <= MaxLength && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');
}
