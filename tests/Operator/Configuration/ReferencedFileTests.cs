using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Operator.Tests.Configuration;

/// <summary>The operator needs every file that its configuration refers to. Offline commands do not.</summary>
public sealed class ReferencedFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("referenced-file-");

    [Theory]
    [InlineData("kubeconfig", "kubeconfig: FILE", "")]
    [InlineData("http.viewers[0].tokenFile", "http: {listen: '*:8080', viewers: [{tokenFile: FILE}]}", "")]
    [InlineData("repositories[0].tokenFile", "", "tokenFile: FILE")]
    [InlineData("repositories[0].sshKeyFile", "", "sshKeyFile: FILE")]
    [InlineData("repositories[0].knownHostsFile", "", "knownHostsFile: FILE")]
    [InlineData("repositories[0].caFile", "", "caFile: FILE")]
    [InlineData("repositories[0].statusAuthor.signingKeyFile", "", "statusAuthor: {signingKeyFile: FILE}")]
    [InlineData("repositories[0].verify.keys", "", "verify: {keys: FILE}")]
    [InlineData("repositories[0].verify.openPgpKeys", "", "verify: {openPgpKeys: FILE}")]
    [InlineData("repositories[0].webhook.secretFile", "http: {listen: '*:8080'}", "webhook: {secretFile: FILE}")]
    [InlineData("repositories[0].pullRequests.tokenFile", "", "pullRequests: {tokenFile: FILE}")]
    [InlineData(
        "repositories[0].pullRequests.app.privateKeyFile",
        "",
        "pullRequests: {app: {id: '1', installation: 2, privateKeyFile: FILE}}"
    )]
    public void A_missing_file_is_an_error_unless_credentials_are_not_needed(string option, string topLevel, string repository)
    {
        var path = Path.Combine(_folder.FullName, "config.yaml");
        var missing = Path.Combine(_folder.FullName, "missing");
        var text = $"""
            {topLevel}
            repositories:
              - name: a
                url: https://git.example/team/clusters.git
                {repository}
            """;
        File.WriteAllText(path, text.Replace("FILE", missing, StringComparison.Ordinal));

        var error = Assert.Throws<ConfigurationException>(() => ConfigurationReader.Read(path, _ => null, _ => { }));
        var offline = ConfigurationReader.ReadWithoutCredentials(path, _ => null, Modules.Create);

        Assert.Equal($"{path}: {option}: {missing} does not exist", Assert.Single(error.Errors));
        Assert.Equal(new ReferencedFile(option, missing), Assert.Single(ReferencedFile.ListMissingFiles(offline)));
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
