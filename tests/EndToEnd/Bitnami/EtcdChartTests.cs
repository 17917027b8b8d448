using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.EndToEnd.Tests.Bitnami;

/// <summary>Follows docs/bitnami.md for the etcd chart.</summary>
public sealed class EtcdChartTests
{
    private const string Password = "chart:Pa55word";
    private const string Root = $"--user=root:{Password}";
    private const string Billing = "--user=Billing_App:secret";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The older release lists its members without a login, and the newer one does not.</summary>
    [Theory]
    [InlineData(Binaries.Newer, 1)]
    [InlineData(Binaries.Newest, 3)]
    public async Task Copy_has_all_keys_and_clients_keep_their_passwords(string sourceRelease, int size)
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await InstallAsync(run, Binaries.Etcd(sourceRelease));
        var keys = await SendToSourceAsync(run, Root, "get", "", "--prefix");
        var manifest = BitnamiGuide.ReadManifest("EtcdCluster").With("3.6.17", version).With("size: 3", $"size: {size}");
        Task<string> CommitAsync(string yaml) => run.CommitFileAsync("orders.yaml", yaml, Token);

        await CommitAsync(manifest.Without("tls", "auth", "rootPassword").With("restore:", "importFrom:"));
        await WaitForAdviceAsync(run, "import-unsuitable");
        await CommitAsync(manifest.Without("rootPassword"));
        await WaitForAdviceAsync(run, "restore-failed");
        await run.ConvergedAsync(await CommitAsync(manifest), size, Token);

        await run.TakeCertificatesAsync(Token);
        Assert.Equal(keys, await run.Client.RunAsync([Root, "get", "", "--prefix"], Token));
        Assert.Equal("OK", (await run.Client.RunAsync([Billing, "put", "/billing/new", "1"], Token)).Trim());
        await AssertDeniedAsync(run, "permission denied", Billing, "get", "/orders/1");
        await AssertDeniedAsync(run, "permission denied", "get", "/billing/old");
        Assert.Contains(
            "/billing/old",
            await run.Client.RunAsync(["--user=client:secret", "get", "/billing/old"], Token),
            StringComparison.Ordinal
        );
        await AssertDeniedAsync(run, "authentication failed", "--user=root:other", "get", "/orders/1");

        await run.ConvergedAsync(await CommitAsync(manifest.Without("restore", "endpoint", "rootPassword")), size, Token);
        await run.KubectlAsync(["delete", "statefulset/etcd", "service/etcd", "secret/etcd"], Token);

        Assert.Equal("1", (await run.Client.RunAsync([Billing, "get", "/billing/new", "--print-value-only"], Token)).Trim());
        Assert.Contains("\"count\":\"1\"", await ReadThroughGatewayAsync(run, "/orders/1"), StringComparison.Ordinal);
    }

    private static async Task WaitForAdviceAsync(EtcdRun run, string rule)
    {
        var status = await run.UntilAsync(rule, status => status.Blocked?.Rule == rule, Token);
        Assert.Contains("spec.restore.rootPassword", status.Blocked!.Remediation, StringComparison.Ordinal);
    }

    private static async Task AssertDeniedAsync(EtcdRun run, string error, params string[] arguments) =>
        Assert.Contains(error, (await run.EtcdctlWithAsync("orders-client-tls", arguments, Token)).Error, StringComparison.Ordinal);

    /// <summary>Logs in as root, as APISIX does.</summary>
    private static async Task<string> ReadThroughGatewayAsync(EtcdRun run, string key)
    {
        var folder = await run.Environment.MountAsync("orders-client-tls", Token);
        string[] curl = ["curl", "-sS", "--cacert", $"{folder}/ca.crt", "--cert", $"{folder}/tls.crt", "--key", $"{folder}/tls.key"];
        Task<string> PostAsync(string path, object body, params string[] options) =>
            run.Environment.ExecuteAsync(
                [.. curl, .. options, "-d", JsonSerializer.Serialize(body), $"{run.Environment.ClientService}/v3/{path}"],
                Token
            );

        using var login = JsonDocument.Parse(await PostAsync("auth/authenticate", new { name = "root", password = Password }));
        return await PostAsync(
            "kv/range",
            new { key = Encoding.UTF8.GetBytes(key) },
            "-H",
            $"Authorization: {login.RootElement.GetProperty("token")}"
        );
    }

    /// <summary>Starts a member with the chart's defaults: plaintext, a root password and JWT tokens.</summary>
    private static async Task InstallAsync(EtcdRun run, string version)
    {
        using var signingKey = RSA.Create(2048);
        string[] entries =
        [
            $"--from-literal=etcd-root-password={Password}",
            $"--from-literal=jwt-token.pem={signingKey.ExportRSAPrivateKeyPem()}",
        ];
        await run.KubectlAsync(["create", "secret", "generic", "etcd", .. entries], Token);
        var objects = $$"""
            apiVersion: v1
            kind: Service
            metadata: {name: etcd-headless}
            spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {release: etcd}, ports: [{port: 2380}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: etcd}
            spec: {selector: {release: etcd}, ports: [{port: 2379}]}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: etcd}
            spec:
              serviceName: etcd-headless
              selector: {matchLabels: {release: etcd} }
              template:
                metadata: {labels: {release: etcd} }
                spec:
                  containers:
                    - name: etcd
                      image: gcr.io/etcd-development/etcd:v{{version}}
                      command: [/usr/local/bin/etcd]
                      args:
                        - --name=etcd-0
                        - --data-dir=/data/etcd
                        - --listen-client-urls=http://0.0.0.0:2379
                        - --listen-peer-urls=http://0.0.0.0:2380
                        - --advertise-client-urls=http://etcd-0.etcd-headless.default.svc:2379,http://etcd.default.svc:2379
                        - --initial-advertise-peer-urls=http://etcd-0.etcd-headless.default.svc:2380
                        - --auth-token=jwt,priv-key=/secret/jwt-token.pem,sign-method=RS256,ttl=10m
                      readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 1}
                      volumeMounts: [{name: data, mountPath: /data}, {name: secret, mountPath: /secret}]
                  volumes: [{name: data, emptyDir: {} }, {name: secret, secret: {secretName: etcd} }]
            """;
        await run.BeginForeignAsync(objects, "etcd", 1, Token);
        string[] commands =
        [
            .. Enumerable.Range(1, 5).Select(index => $"put /orders/{index} value-{index}"),
            "put /billing/old 0",
            $"user add root:{Password}",
            "user grant-role root root",
            "role add billing",
            "role grant-permission billing readwrite /billing/ --prefix=true",
            "user add Billing_App:secret",
            "user grant-role Billing_App billing",
            "user add client:secret",
            "user grant-role client billing",
            "auth enable",
        ];
        foreach (var command in commands)
        {
            await SendToSourceAsync(run, command.Split(' '));
        }
    }

    private static Task<string> SendToSourceAsync(EtcdRun run, params string[] arguments) =>
        run.Environment.ExecuteAsync([run.Client.Program, "--endpoints=http://etcd-0.etcd-headless.default.svc:2379", .. arguments], Token);
}
