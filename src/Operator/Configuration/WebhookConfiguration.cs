using GitOpsOperator.Operator.Webhooks;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Lets a forge report a push, at <c>/webhooks/NAME</c> of <c>http.listen</c>, so that the repository is polled at once. Polling continues
/// as configured (docs/repositories.md).
/// </summary>
public sealed class WebhookConfiguration
{
    /// <summary>
    /// Who calls: <c>github</c>, <c>gitlab</c>, <c>bitbucket</c>, or <c>gitea</c>, which is also Forgejo. Empty: whose pull requests are
    /// commented, or else <c>github</c>.
    /// </summary>
    public string Forge { get; set; } = "";

    /// <summary>
    /// File with the secret that the forge has as well, read again at each call. With several lines each of them fits, for as long as it is
    /// being exchanged. While the file is empty nobody can call.
    /// </summary>
    public string SecretFile { get; set; } = "";

    /// <summary>Null where there is no such forge.</summary>
    internal WebhookSignature? Signature(PullRequestConfiguration? pulls)
    {
        var forge = Forge.Length > 0 ? Forge : (pulls ?? new()).Forge;
        return WebhookSignature.All.FirstOrDefault(signature => signature.Forge == forge);
    }

    internal IEnumerable<string> Errors(string where, HttpConfiguration http)
    {
        if (Forge.Length > 0 && Signature(null) is null)
        {
            yield return $"{where}.forge: '{Forge}' is not known; known: "
                + string.Join(", ", WebhookSignature.All.Select(signature => signature.Forge));
        }

        if (SecretFile.Length == 0)
        {
            yield return $"{where}.secretFile: missing; without a secret anybody could call";
        }
        else if (!File.Exists(SecretFile))
        {
            yield return MissingFile.Error($"{where}.secretFile", SecretFile);
        }

        if (http.Listen.Length == 0)
        {
            yield return $"{where}: no forge can call, since http.listen is empty; give it, for example *:8080";
        }
    }
}
