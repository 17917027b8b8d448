namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>A file that the configuration refers to, such as a token or a key.</summary>
/// <param name="Option">The path of the option in the configuration, such as <c>repositories[0].tokenFile</c>.</param>
internal sealed record ReferencedFile(string Option, string Path)
{
    /// <summary>True if the file is in the directory where Kubernetes mounts Secrets, which exists only in the operator's pod.</summary>
    public bool IsMountedInPod => Path.StartsWith("/var/run/secrets/", StringComparison.Ordinal);

    public string MissingError => $"{Option}: {Path} does not exist";

    public static IEnumerable<ReferencedFile> ListMissingFiles(OperatorConfiguration configuration)
    {
        ReferencedFile[] files =
        [
            new("kubeconfig", configuration.Kubeconfig),
            .. configuration.Repositories.SelectMany((repository, index) => ListFiles(repository, $"repositories[{index}]")),
            .. configuration.ImageLookup.Locations.SelectMany((location, index) => ListFiles(location, $"imageLookup.locations[{index}]")),
            .. configuration.Http.Viewers.Select(
                (viewer, index) => new ReferencedFile($"http.viewers[{index}].tokenFile", viewer.TokenFile)
            ),
        ];
        return files.Where(file => file.Path.Length > 0 && !File.Exists(file.Path));
    }

    private static ReferencedFile[] ListFiles(ChartLocationConfiguration location, string path) =>
        [new($"{path}.passwordFile", location.PasswordFile), new($"{path}.caFile", location.CaFile)];

    private static ReferencedFile[] ListFiles(RepositoryConfiguration repository, string path) =>
        [
            new($"{path}.tokenFile", repository.TokenFile),
            new($"{path}.sshKeyFile", repository.SshKeyFile),
            new($"{path}.knownHostsFile", repository.KnownHostsFile),
            new($"{path}.caFile", repository.CaFile),
            new($"{path}.statusAuthor.signingKeyFile", repository.StatusAuthor.SigningKeyFile),
            new($"{path}.verify.keys", repository.Verify?.Keys ?? ""),
            new($"{path}.verify.openPgpKeys", repository.Verify?.OpenPgpKeys ?? ""),
            new($"{path}.webhook.secretFile", repository.Webhook?.SecretFile ?? ""),
            .. (repository.Helm?.Locations ?? []).SelectMany((location, index) => ListFiles(location, $"{path}.helm.locations[{index}]")),
            repository.PullRequests?.App is { } app
                ? new($"{path}.pullRequests.app.privateKeyFile", app.PrivateKeyFile)
                : new($"{path}.pullRequests.tokenFile", repository.PullRequests?.TokenFile ?? ""),
        ];
}
