namespace GitOpsOperator.Operator.Configuration;

/// <summary>A file that the configuration refers to, such as a token or a key.</summary>
/// <param name="Option">The path of the option in the configuration, such as <c>repositories[0].tokenFile</c>.</param>
internal sealed record ReferencedFile(string Option, string Path)
{
    /// <summary>True if the file is in the directory where Kubernetes mounts Secrets, which exists only in the operator's pod.</summary>
    public bool IsMountedInPod => Path.StartsWith("/var/run/secrets/", StringComparison.Ordinal);

    public string MissingError => $"{Option}: {Path} does not exist";

    public static IEnumerable<ReferencedFile> FindMissing(OperatorConfiguration configuration)
    {
        ReferencedFile[] files =
        [
            new("kubeconfig", configuration.Kubeconfig),
            .. configuration.Repositories.SelectMany((repository, index) => List(repository, $"repositories[{index}]")),
            .. configuration.Http.Viewers.Select(
                (viewer, index) => new ReferencedFile($"http.viewers[{index}].tokenFile", viewer.TokenFile)
            ),
        ];
        return files.Where(file => file.Path.Length > 0 && !File.Exists(file.Path));
    }

    private static ReferencedFile[] List(RepositoryConfiguration repository, string where) =>
        [
            new($"{where}.tokenFile", repository.TokenFile),
            new($"{where}.sshKeyFile", repository.SshKeyFile),
            new($"{where}.knownHostsFile", repository.KnownHostsFile),
            new($"{where}.caFile", repository.CaFile),
            new($"{where}.statusAuthor.signingKeyFile", repository.StatusAuthor.SigningKeyFile),
            new($"{where}.verify.keys", repository.Verify?.Keys ?? ""),
            new($"{where}.verify.openPgpKeys", repository.Verify?.OpenPgpKeys ?? ""),
            new($"{where}.webhook.secretFile", repository.Webhook?.SecretFile ?? ""),
            repository.PullRequests?.App is { } app
                ? new($"{where}.pullRequests.app.privateKeyFile", app.PrivateKeyFile)
                : new($"{where}.pullRequests.tokenFile", repository.PullRequests?.TokenFile ?? ""),
        ];
}
