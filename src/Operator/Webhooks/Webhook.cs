using System.Collections.Immutable;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>The webhook by which one repository's forge reports changes.</summary>
/// <param name="Repository">Its name in the configuration.</param>
/// <param name="SecretFile">
/// Has one secret a line, of which each fits, so that they can be exchanged one side after the other. Read at each call.
/// </param>
internal sealed record Webhook(string Repository, WebhookSignature Signature, string SecretFile)
{
    /// <returns>Without secrets, and why, where nobody can be told from anybody.</returns>
    public async Task<(ImmutableArray<string> Secrets, string? Error)> ReadSecretsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lines = await File.ReadAllLinesAsync(SecretFile, cancellationToken);
            var secrets = lines.Select(line => line.Trim()).Where(line => line.Length > 0).ToImmutableArray();
            return (secrets, secrets.IsEmpty ? $"the secret file {SecretFile} is empty" : null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ([], $"the secret file {SecretFile} cannot be read ({e.GetType().Name})");
        }
    }
}
