namespace GitOpsOperator.EndToEnd.Tests.Etcd.Security;

/// <summary>Tests clusters that authenticate peers and clients with TLS certificates.</summary>
public sealed class TlsTests
{
    private const string Tls = "  tls: {}";
    private static readonly string[] Policy = ["get", "networkpolicy", "orders-members", "-o"];
    private const string BothForClients = "  tls: {client: {mode: Allowed}}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [SampledData(Binaries.Newer)]
    [SampledData(Binaries.Old)]
    [SampledData(Binaries.Newest)]
    public async Task Cluster_bootstraps_with_TLS_resizes_and_rejects_clients_without_a_certificate(string role)
    {
        var version = Binaries.Etcd(role);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.All(await run.AddressesAsync(Token), address => Assert.StartsWith("https://", address, StringComparison.Ordinal));
        foreach (var port in (int[])[2379, 2380])
        {
            Assert.NotEqual(
                0,
                (await run.QueryWithoutCertificateAsync($"http://orders-0-0.orders-peers.default.svc:{port}", Token)).ExitCode
            );
            Assert.NotEqual(
                0,
                (await run.QueryWithoutCertificateAsync($"https://orders-0-0.orders-peers.default.svc:{port}", Token)).ExitCode
            );
        }

        Assert.Empty(await run.WhereKeysStandAsync(Token));
        Assert.Equal("2380", await run.KubectlAsync([.. Policy, "jsonpath={.spec.ingress[0].ports[0].port}"], Token));
    }

    [Fact]
    public async Task Member_loads_a_reissued_certificate_without_a_restart()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        var before = await run.IdentitiesAsync(Token);
        var serial = await run.SerialAsync("orders-tls-0", Token);
        await run.UntilPresentedAsync(serial, Token);

        await run.KubectlAsync(["delete", "secret", "orders-tls-0"], Token);
        string after;
        do
        {
            after = await run.SerialAsync("orders-tls-0", Token);
        } while (after == serial || after == "");
        await run.UntilPresentedAsync(after, Token);

        Assert.Equal(before, await run.IdentitiesAsync(Token));
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    [Fact]
    public async Task TLS_cluster_is_upgraded_and_replaces_a_wiped_member()
    {
        var from = Binaries.Etcd(Binaries.Newer);
        var to = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(from, Token);
        await run.ConvergedAsync(await run.CommitAsync(3, from, Token, Tls), 3, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);

        // The snapshot that precedes the upgrade also uses TLS.
        var commit = await run.CommitAsync(3, to, Token, Tls);
        await run.ConvergedAsync(commit, 3, Token);
        Assert.All(await run.VersionsAsync(["orders-0", "orders-1", "orders-2"], Token), version => Assert.Equal(to, version));

        await run.WipeAsync("orders-1", Token);
        var status = await run.UntilAsync(
            "another member in place of orders-1",
            status => status is { Phase: "Converged", HealthyVoters: 3 } && status.Members.All(member => member.Name != "orders-1"),
            Token
        );
        Assert.Contains(status.Members, member => member.Name == "orders-3");
        Assert.Equal("", await run.SerialAsync("orders-tls-1", Token));
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    /// <summary>A single member is a special case. No peer can receive its new URL or serve clients while it restarts.</summary>
    [Theory]
    [InlineData("  tls: {client: {mode: Disabled}}")]
    [InlineData("  tls: {peer: {mode: Disabled}, client: {mode: Allowed}}")]
    [InlineData("  tls: {peer: {mode: Allowed}, client: {mode: Allowed}}")]
    public async Task Single_member_switches_to_each_TLS_mode_and_back_without_losing_writes(string tls)
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ResizeAsync(1, Token);
        await run.StartWriterAsync(Token);

        await run.ConvergedAsync(await run.CommitAsync(1, Binaries.Etcd(Binaries.Newer), Token, tls), 1, Token);
        await run.ConvergedAsync(await run.CommitSizeAsync(1, Token), 1, Token);

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.All(await run.AddressesAsync(Token), address => Assert.StartsWith("http://", address, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Custom_CA_is_used_once_its_Secret_is_valid_and_can_be_rotated()
    {
        const string Own = "  tls: {issuer: {secret: company-ca}, overlap: 0s}";
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        var commit = await run.CommitAsync(1, version, Token, Own);
        await WaitForBlockerAsync(run, "Secret company-ca does not exist");
        await run.PutSecretAsync("company-ca", "not a certificate", "not a key", Token);
        await WaitForBlockerAsync(run, "tls.crt and tls.key in Secret company-ca are not a valid key pair");

        var first = await PutAuthorityAsync(run, "company 1");
        await run.ConvergedAsync(commit, 1, Token);
        Assert.Equal([first], await run.AuthoritiesAsync(Token));

        // After the CA is replaced, the members first trust both CAs and then only the new CA.
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        var second = await PutAuthorityAsync(run, "company 2");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var mounted = run.FollowCertificatesAsync(over.Token);
        while (await run.AuthoritiesAsync(Token) is not [var only] || only != second)
        {
            await Task.Delay(TimeSpan.FromSeconds(2), Token);
        }

        await over.CancelAsync();
        await mounted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    [Fact]
    public async Task External_certificates_are_used_and_rotated_without_losing_writes()
    {
        const string ProvidedTls = "  tls: {certificates: {memberSecret: company-member, clientSecret: company-client}, overlap: 0s}";
        string[] names =
        [
            "*.orders-peers.default.svc",
            "*.orders-peers.default.svc.cluster.local",
            "orders-client.default.svc",
            "localhost",
        ];
        using var company = new CorporateCa("company 1");
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        var commit = await run.CommitAsync(1, version, Token, ProvidedTls);
        await WaitForBlockerAsync(run, "Secret company-member does not exist");
        await PutCertificatesAsync(run, company, "localhost");
        await WaitForBlockerAsync(run, "missing: orders-0-0.orders-peers.default.svc, orders-0-0");
        await PutCertificatesAsync(run, company, names);
        await run.ConvergedAsync(commit, 1, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, ProvidedTls), 3, Token);

        // Members load a new certificate from the same CA without a restart.
        var before = await run.IdentitiesAsync(Token);
        await PutCertificatesAsync(run, company, names);
        await run.UntilPresentedAsync(await run.SerialAsync("company-member", Token), Token);
        Assert.Equal(before, await run.IdentitiesAsync(Token));

        // Certificates from a different CA take effect only after all members trust that CA.
        using var other = new CorporateCa("company 2");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var mounted = run.FollowCertificatesAsync(over.Token);
        await PutCertificatesAsync(run, other, names);
        while (await run.AuthoritiesAsync(Token) is not [var only] || only != other.KeyId)
        {
            await Task.Delay(TimeSpan.FromSeconds(2), Token);
        }

        await over.CancelAsync();
        await mounted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    /// <summary>The operator waits for applications to trust the new CA, and again for them to load their new certificates.</summary>
    [Fact]
    public async Task CA_rotation_loses_no_acknowledged_write()
    {
        const string Waits = "applications to receive their new certificates";
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        var before = await run.AuthoritiesAsync(Token);

        // Keep the client's files in sync with its Secret, as the kubelet does for a mounted Secret.
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var mounted = run.FollowCertificatesAsync(over.Token);
        var commit = await run.CommitAsync(3, version, Token, "  tls: {rotate: 2026-12-19, overlap: 0s}");
        await run.UntilAsync("both to be trusted", status => status.CurrentStep?.Contains(Waits, StringComparison.Ordinal) == true, Token);
        Assert.Equal(2, (await run.AuthoritiesAsync(Token)).Count);
        await run.UntilAsync("members to change", status => status.CurrentStep?.Contains(Waits, StringComparison.Ordinal) != true, Token);
        await run.UntilAsync(
            "one to be trusted",
            status => status.Revision == commit && status.CurrentStep is null && status.Members.All(member => member.Healthy),
            Token
        );
        await over.CancelAsync();
        await mounted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.DoesNotContain(Assert.Single(await run.AuthoritiesAsync(Token)), before);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, longest pause {account.History.MaxPause()} ms"
        );
    }

    /// <summary>The client keeps the files from before the rotation, and opens a new connection for each request.</summary>
    [Fact]
    public async Task Client_that_loaded_its_CA_once_keeps_connecting_throughout_the_overlap()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        await run.TakeCertificatesAsync(Token);
        var serial = await run.SerialAsync("orders-tls-0", Token);
        var overlapEnd = TimeProvider.System.GetUtcNow().AddMinutes(2);

        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  tls: {rotate: planned, overlap: 2m}"), 1, Token);

        Assert.Equal(2, (await run.AuthoritiesAsync(Token)).Count);
        using var requests = new PeriodicTimer(TimeSpan.FromSeconds(5));
        while (await requests.WaitForNextTickAsync(Token) && TimeProvider.System.GetUtcNow() < overlapEnd.AddSeconds(-10))
        {
            Assert.Equal("OK", (await run.EtcdctlAsync(["put", "during", "overlap"], Token)).Trim());
        }

        await run.Watchdog.PollAsync(
            "a certificate from the new CA",
            token => run.SerialAsync("orders-tls-0", token),
            current => current != serial,
            Token
        );
        Assert.True(TimeProvider.System.GetUtcNow() >= overlapEnd.AddSeconds(-1));
    }

    /// <summary>
    /// Follows the procedure in docs/etcd/tls.md. The writer reloads its certificates from the Secret and must never be locked out.
    /// </summary>
    [Theory]
    [InlineData("  tls: {}", 3)]
    [InlineData("  tls: {issuer: {secret: company-ca}}", 1)]
    public async Task Lost_or_custom_CA_is_replaced_while_clients_keep_writing(string before, int size)
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await PutAuthorityAsync(run, "company");
        await run.ConvergedAsync(await run.CommitAsync(size, version, Token, before), size, Token);
        await run.TakeCertificatesAsync(Token);
        await run.StartWriterAsync(Token);
        var authority = Assert.Single(await run.AuthoritiesAsync(Token));
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var mounted = run.FollowCertificatesAsync(over.Token);

        await run.KubectlAsync(["delete", "secret", "orders-ca", "--ignore-not-found"], Token);
        var commit = await run.CommitAsync(size, version, Token, "  tls: {rotate: key lost}");
        await run.UntilAsync(
            "certificates of another authority",
            status => status is { Phase: "Converged", CurrentStep: null } && status.Revision == commit,
            Token
        );

        await over.CancelAsync();
        await mounted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var trusted = await run.AuthoritiesAsync(Token);
        Assert.Equal(2, trusted.Count);
        Assert.Contains(authority, trusted);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        var pause = TimeSpan.FromMilliseconds(account.History.MaxPause());
        Assert.True(pause < TimeSpan.FromMinutes(1), $"nobody could write for {pause}");
    }

    [Theory]
    [SampledData(Binaries.Newest)]
    [SampledData(Binaries.Old)]
    [SampledData(Binaries.Newer)]
    public async Task Running_cluster_enables_and_disables_TLS_without_losing_writes(string role)
    {
        var version = Binaries.Etcd(role);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, BothForClients), 3, Token);
        await run.ChangeWriterOverAsync(Token);
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);
        Assert.All(await run.AddressesAsync(Token), address => Assert.StartsWith("https://", address, StringComparison.Ordinal));

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, BothForClients), 3, Token);
        await run.ChangeWriterBackAsync(Token);
        await run.ConvergedAsync(await run.CommitSizeAsync(3, Token), 3, Token);
        Assert.All(await run.AddressesAsync(Token), address => Assert.StartsWith("http://", address, StringComparison.Ordinal));

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, longest pause {account.History.MaxPause()} ms"
        );
    }

    private static async Task WaitForBlockerAsync(EtcdRun run, string words) =>
        await run.UntilAsync(words, status => status.Blocked?.Reason.Contains(words, StringComparison.Ordinal) == true, Token);

    /// <returns>The key identifier of the new CA.</returns>
    private static async Task<string> PutAuthorityAsync(EtcdRun run, string name)
    {
        using var authority = new CorporateCa(name);
        await run.PutSecretAsync("company-ca", authority.Certificate, authority.Key, Token);
        return authority.KeyId;
    }

    private static async Task PutCertificatesAsync(EtcdRun run, CorporateCa authority, params string[] names)
    {
        var member = authority.Issue(names);
        var client = authority.Issue();
        await run.PutSecretAsync("company-client", client.Certificate, client.Key, Token, authority.Certificate);
        await run.PutSecretAsync("company-member", member.Certificate, member.Key, Token, authority.Certificate);
    }
}
