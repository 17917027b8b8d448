namespace GitOpsOperator.Operator.Webhooks;

/// <summary>The webhook through which a Git provider reports changes to one repository.</summary>
/// <param name="Repository">The repository's name in the configuration.</param>
/// <param name="SecretFile">
/// The file of valid secrets, one per line. During a rotation, the file can list both the old and the new secret. The file is read on every
/// request.
/// </param>
internal sealed record Webhook(string Repository, WebhookSignature Signature, string SecretFile)
{
    /// <returns>The secrets, or an empty array and an error if the file is empty or unreadable.</returns>
    public async Task<(ImmutableArray<string> Secrets, string? Error)> ReadSecretsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lines = await File.ReadAllLinesAsync(SecretFile, cancellationToken);
            var secrets = lines.Select(line => line.Trim()).Where(line => line.Length > 0).ToImmutableArray();
            return (secrets, secrets.IsEmpty ? $"the secret file {SecretFile} is empty" : null);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return ([], $"cannot read the secret file {SecretFile} ({exception.GetType().Name})");
        }
    }
}
