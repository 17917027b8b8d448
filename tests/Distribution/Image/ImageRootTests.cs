using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Git;
using GitOpsOperator.Sandbox.Objects;
using GitOpsOperator.TestKit.Etcd;
using GitOpsOperator.TestKit.Git;
using GitOpsOperator.TestKit.Image;

namespace GitOpsOperator.Distribution.Tests.Image;

/// <summary>Checks that the operator works with only the files in its container image.</summary>
[Tier(Tier.Long)]
public sealed class ImageRootTests(ImageRoot image) : IClassFixture<ImageRoot>, IDisposable
{
    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Image_supports_time_zones_in_manifests_and_maintenance_windows()
    {
        var document = (await File.ReadAllTextAsync(Checkout.File("examples", "repo", "clusters", "orders.yaml"), Token)).TrimEnd();
        await WriteAsync("clusters/orders.yaml", $"{document}\n  backup: {{schedule: \"54 * * * *\", timeZone: Europe/Berlin}}\n");

        var (code, text) = await image.RunAsync(
            "/app/gitops-operator",
            ["validate", "/test/clusters"],
            _repository.Work,
            ImageRoot.User,
            Token
        );

        Assert.True(code == 0, text);
        await WriteAsync(
            "config.yaml",
            """
            repositories:
              - name: platform
                url: /test/nowhere.git
                maintenanceWindows: [{cron: "0 22 * * MON-FRI", duration: 2h, timeZone: Asia/Kolkata}]
            """
        );
        text = await CheckAsync();
        Assert.DoesNotContain("time zone", text, StringComparison.Ordinal);
        Assert.Contains("repository platform", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kustomize_builds_an_overlay()
    {
        await WriteAsync("base/settings.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}");
        await WriteAsync("base/kustomization.yaml", "resources: [settings.yaml]");
        await WriteAsync("prod/kustomization.yaml", "{resources: [../base], namePrefix: prod-}");

        var (code, text) = await image.RunAsync("/usr/bin/kustomize", ["build", "/test/prod"], _repository.Work, ImageRoot.User, Token);

        Assert.True(code == 0, text);
        Assert.Contains("name: prod-settings", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Helm_renders_a_chart()
    {
        await WriteAsync("chart/Chart.yaml", "{apiVersion: v2, name: chart, version: 1.0.0}");
        await WriteAsync("chart/templates/settings.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}");

        var (code, text) = await image.RunAsync(
            "/usr/bin/helm",
            ["template", "prod", "/test/chart"],
            _repository.Work,
            ImageRoot.User,
            Token
        );

        Assert.True(code == 0, text);
        Assert.Contains("name: prod", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Image_can_fetch_repositories_over_SSH_and_from_a_local_path()
    {
        await using var server = await SshServer.StartAsync(Path.Combine(_repository.Work, "sshd"), Token);
        var revision = _repository.Commit("one", ("clusters/README.yaml", "# no document\n"));
        Directory.Move(_repository.Bare, Path.Combine(_repository.Work, "repo.git"));
        await WriteAsync(
            "config.yaml",
            $$"""
            repositories:
              - name: by-ssh
                url: {{server.GetUrl(Path.Combine(_repository.Work, "repo.git"))}}
                sshKeyFile: /test/sshd/key
                knownHostsFile: /test/sshd/known_hosts
              - name: by-path
                url: /test/repo.git
            """
        );

        var text = await CheckAsync();

        Assert.Matches($"ok +repository by-ssh: .* is at {revision}", text);
        Assert.Matches($"ok +repository by-path: .* is at {revision}", text);
    }

    [Fact]
    public async Task Image_can_fetch_repositories_over_HTTP_and_HTTPS()
    {
        using var certificate = SelfSignedCertificate.Create();
        await WriteAsync("authorities.pem", certificate.ExportCertificatePem());
        var revision = _repository.Commit("one", ("clusters/README.yaml", "# no document\n"));
        await using var plain = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        await using var encrypted = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Certificate = certificate }, Token);
        await WriteAsync(
            "config.yaml",
            $$"""
            repositories:
              - name: by-http
                url: {{plain.Address}}repo.git
              - name: by-https
                url: {{encrypted.Address}}repo.git
            """
        );

        var text = await CheckAsync();

        Assert.Matches($"ok +repository by-http: .* is at {revision}", text);
        Assert.Matches($"ok +repository by-https: .* is at {revision}", text);
    }

    [Fact]
    public async Task Image_can_verify_a_signed_commit_and_sign_the_status_commit()
    {
        await using var api = await ApiServer.StartAsync(new(), Token);
        await api.WriteKubeconfigAsync(Path.Combine(_repository.Work, "kubeconfig"), Token);
        var bare = await SignedRepositoryAsync();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        string[] run = ["run", "--config", "/test/config.yaml", "--kubeconfig", "/test/kubeconfig", "--state-directory", "/tmp/state"];

        var running = image.RunAsync("/app/gitops-operator", run, _repository.Work, ImageRoot.User, stop.Token);
        var branch = Path.Combine(bare, "refs", "heads", "gitops-status", "default");
        await Eventually.TrueAsync(() => File.Exists(branch) || running.IsCompleted, "the status is written", Token);

        if (running.IsCompleted)
        {
            Assert.Fail((await running).Text);
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        var signers = $"gpg.ssh.allowedSignersFile={Path.Combine(_repository.Work, "signers")}";
        _repository.Git(bare, "-c", signers, "verify-commit", "gitops-status/default");
        Assert.Equal("bot@example.org", _repository.Git(bare, "log", "-1", "--format=%ce", "gitops-status/default"));
    }

    [Fact]
    public async Task Image_can_upload_and_fetch_a_backup_from_an_object_store_with_a_private_CA()
    {
        using var certificate = SelfSignedCertificate.Create();
        Directory.CreateDirectory(_repository.Folder("store/backups"));
        var options = new ObjectServerOptions(_repository.Folder("store"), ImageRoot.StoreLogin, ImageRoot.StoreLogin);
        await using var server = await ObjectServer.StartAsync(options with { Certificate = certificate }, Token);
        var store = new ObjectStore("backups") { Endpoint = server.Address, Authorities = certificate.ExportCertificatePem() };
        await using var etcd = Assert.Single(await EtcdProcess.StartClusterAsync(Binaries.Etcd(Binaries.Newest), 1, Token));
        await WriteAsync("snapshot.db", "all keys");
        string[] storeFlags = ["--store", JsonSerializer.Serialize(store)];

        string[] upload =
        [
            "prove-snapshot",
            etcd.ClientUrl,
            "--file=/test/snapshot.db",
            "--folder=orders",
            "--purpose=by-hand.db",
            "--keep=1",
        ];
        var (code, text) = await image.RunAsync(
            "/app/gitops-operator",
            [.. upload, .. storeFlags],
            _repository.Work,
            ImageRoot.User,
            Token
        );
        Assert.True(code == 0, text);
        var name = text.Split('"').Single(word => word.StartsWith("orders/", StringComparison.Ordinal));

        string[] fetch = ["fetch-snapshot", name, "/test/fetched.db", .. storeFlags];
        (code, text) = await image.RunAsync("/app/gitops-operator", fetch, _repository.Work, ImageRoot.User, Token);

        Assert.True(code == 0, text);
        Assert.Equal("all keys", await File.ReadAllTextAsync(Path.Combine(_repository.Work, "fetched.db"), Token));
    }

    /// <summary>Some platforms assign a separate UID range to each namespace.</summary>
    [Fact]
    public async Task Unknown_UID_is_reported_as_the_cause_instead_of_a_bad_signature()
    {
        await SignedRepositoryAsync();

        var text = await CheckAsync(user: "4242");

        Assert.Matches("error +repository platform: .*cannot verify a signature.*No user exists for uid 4242.*/etc/passwd", text);
        Assert.Matches("error +status of platform: .*cannot sign .*No user exists for uid 4242.*/etc/passwd", text);
    }

    /// <summary>Creates a repository with a signed commit, and a configuration that verifies commits and signs status commits.</summary>
    /// <returns>The path of the bare repository.</returns>
    private async Task<string> SignedRepositoryAsync()
    {
        var key = _repository.Folder("key");
        await SshServer.KeyAsync(key, Token);
        await WriteAsync("signers", $"bot@example.org {await File.ReadAllTextAsync(key + ".pub", Token)}");
        _repository.Git(_repository.Work, "config", "gpg.format", "ssh");
        _repository.Git(_repository.Work, "config", "user.signingkey", key);
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "true");
        _repository.Commit("one", ("clusters/README.yaml", "# no document\n"));
        var bare = Path.Combine(_repository.Work, "repo.git");
        Directory.Move(_repository.Bare, bare);
        File.Move(key, Path.Combine(_repository.Work, "key"));
        await WriteAsync(
            "config.yaml",
            """
            timing: {statusWindow: 0s}
            repositories:
              - name: platform
                url: /test/repo.git
                verify: {keys: /test/signers}
                statusAuthor: {email: bot@example.org, signingKeyFile: /test/key}
            """
        );
        return bare;
    }

    /// <summary>Runs <c>check</c> with an unreachable API server and returns the output.</summary>
    private async Task<string> CheckAsync(string user = ImageRoot.User)
    {
        await WriteAsync(
            "kubeconfig",
            $$$"""
            apiVersion: v1
            kind: Config
            current-context: none
            clusters: [{name: none, cluster: {server: "{{{LoopbackPorts.RefusingUrl}}}"}}]
            contexts: [{name: none, context: {cluster: none, user: none}}]
            users: [{name: none, user: {token: none}}]
            """
        );
        string[] check = ["check", "--config", "/test/config.yaml", "--kubeconfig", "/test/kubeconfig", "--state-directory", "/tmp/state"];
        var (_, text) = await image.RunAsync("/app/gitops-operator", check, _repository.Work, user, Token);
        TestContext.Current.SendDiagnosticMessage("{0}", text);
        return text;
    }

    private Task WriteAsync(string file, string content)
    {
        var path = Path.Combine(_repository.Work, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.WriteAllTextAsync(path, content, Token);
    }
}
