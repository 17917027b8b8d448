using System.Net;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Launch;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Sandbox.Kube;

/// <summary>Runs a real kube-apiserver, etcd and kube-controller-manager as child processes.</summary>
public sealed class KubeServer : IApiServer
{
    /// <summary>The programs that the assets directory must contain.</summary>
    public static readonly IReadOnlyList<string> Programs = ["kube-apiserver", "kube-controller-manager", "etcd"];

    /// <summary>
    /// The name of the audit log in the server's directory. It has one line of JSON for each request from a service account.
    /// </summary>
    public const string AuditFile = "audit.jsonl";

    private const string AuditPolicy = """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules: [{level: Metadata, userGroups: ["system:serviceaccounts"]}]
        """;

    private const int LastWords = 10;
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    private readonly KubeOptions _options;
    private readonly string _authorityPem;
    private readonly string _token = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly List<(string Log, BackgroundProgram Program)> _programs = [];
    private readonly List<ReservedPort> _ports = [];
    private readonly IPEndPoint _endpoint;

    private KubeServer(KubeOptions options, string authorityPem)
    {
        _options = options;
        _authorityPem = authorityPem;
        _endpoint = options.Endpoint.Port == 0 ? new IPEndPoint(options.Endpoint.Address, FreePort()) : options.Endpoint;
    }

    /// <summary>The API server's address.</summary>
    public string Url => $"https://{_endpoint}";

    /// <summary>Returns the first program that is missing from the assets directory, or null if all programs exist.</summary>
    public static string? Missing(string assets) => Programs.FirstOrDefault(program => !File.Exists(Path.Combine(assets, program)));

    /// <summary>Starts the control plane. Completes when the API server responds and the controllers have been started.</summary>
    /// <exception cref="KubeException">A program is missing, exited, or did not respond in time.</exception>
    public static async Task<KubeServer> StartAsync(KubeOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        if (Missing(options.Assets) is { } missing)
        {
            throw new KubeException($"no {missing} in {options.Assets}. Run scripts/kube.sh and use the directory that it prints");
        }

        // Restrict access to the owner, because the directory contains keys and tokens.
        Directory.CreateDirectory(options.Folder);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(options.Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        var certificate = Certificates.CreatePem([.. options.CertificateNames, options.Endpoint.Address.ToString()], time);
        var server = new KubeServer(options, certificate.AuthorityPem);
        try
        {
            await server.StartAsync(certificate, time, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public string KubeconfigFor(string url) => Kubeconfig.Of(url, _authorityPem, _token);

    /// <summary>Waits until one of the programs exits, and then throws an exception with the end of its log.</summary>
    public async Task EndedAsync(CancellationToken cancellationToken)
    {
        var ended = await Task.WhenAny(_programs.Select(entry => entry.Program.EndedAsync(cancellationToken)));
        await ended;
        ThrowIfEnded();
    }

    public async ValueTask DisposeAsync()
    {
        // Stop the programs in reverse order, so that they do not log errors about missing dependencies. Kill them, because a graceful
        // shutdown of the API server waits for every watch and the data is disposable.
        foreach (var (_, program) in Enumerable.Reverse(_programs))
        {
            await program.KillAsync();
            await program.DisposeAsync();
        }

        _ports.ForEach(port => port.Dispose());
    }

    private async Task StartAsync(ServerCertificate certificate, TimeProvider time, CancellationToken cancellationToken)
    {
        using var key = RSA.Create(2048);
        await File.WriteAllTextAsync(At("service-accounts.pem"), key.ExportPkcs8PrivateKeyPem(), cancellationToken);
        await File.WriteAllTextAsync(At("tokens.csv"), $"{_token},admin,1,\"system:masters\"\n", cancellationToken);
        await File.WriteAllTextAsync(At("server.crt"), certificate.Pem, cancellationToken);
        await File.WriteAllTextAsync(At("server.key"), certificate.KeyPem, cancellationToken);
        await File.WriteAllTextAsync(At("audit-policy.yaml"), AuditPolicy, cancellationToken);
        await File.WriteAllTextAsync(At("kubeconfig"), KubeconfigFor(Url), cancellationToken);

        var clients = $"http://127.0.0.1:{FreePort()}";
        var peers = $"http://127.0.0.1:{FreePort()}";
        Start(
            "etcd",
            "--data-dir",
            At("etcd"),
            "--listen-client-urls",
            clients,
            "--advertise-client-urls",
            clients,
            "--listen-peer-urls",
            peers,
            "--initial-advertise-peer-urls",
            peers,
            "--initial-cluster",
            $"default={peers}",
            "--unsafe-no-fsync"
        );

        // Two admission plugins are always disabled. ServiceAccount would inject token volumes, whose format varies between versions.
        // TaintNodesByCondition would add a node taint that only one of the omitted controllers can remove.
        Start(
            "kube-apiserver",
            "--etcd-servers",
            clients,
            "--bind-address",
            $"{_endpoint.Address}",
            "--secure-port",
            $"{_endpoint.Port}",
            "--tls-cert-file",
            At("server.crt"),
            "--tls-private-key-file",
            At("server.key"),
            "--cert-dir",
            At("certificates"),
            "--token-auth-file",
            At("tokens.csv"),
            "--authorization-mode",
            "RBAC",
            "--audit-policy-file",
            At("audit-policy.yaml"),
            "--audit-log-path",
            At(AuditFile),
            // As in kubeadm and managed clusters, admission control decides whether privileged pods are allowed.
            "--allow-privileged=true",
            "--service-cluster-ip-range",
            "10.96.0.0/16",
            "--endpoint-reconciler-type",
            "none",
            "--service-account-issuer",
            "https://kubernetes.default.svc",
            "--service-account-key-file",
            At("service-accounts.pem"),
            "--service-account-signing-key-file",
            At("service-accounts.pem"),
            "--disable-admission-plugins",
            string.Join(',', _options.DisabledAdmission.Prepend("TaintNodesByCondition").Prepend("ServiceAccount"))
        );
        await WaitUntilRespondingAsync(time, cancellationToken);

        // The controller manager exits if it starts before the API server is ready.
        Start(
            "kube-controller-manager",
            "--kubeconfig",
            At("kubeconfig"),
            "--leader-elect=false",
            // The quota controller can miss a pod that replaces a deleted one, and by default it recounts only after five minutes.
            "--resource-quota-sync-period=10s",
            "--controllers",
            string.Join(',', _options.Controllers),
            "--bind-address",
            "127.0.0.1",
            "--secure-port",
            $"{FreePort()}",
            "--cert-dir",
            At("certificates")
        );
    }

    private async Task WaitUntilRespondingAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(_options.StartDeadline, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        using var yaml = new MemoryStream(Encoding.UTF8.GetBytes(KubeconfigFor(Url)));
        using var client = new Kubernetes(await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(yaml));
        try
        {
            while (true)
            {
                try
                {
                    // The API server creates the default namespace at the end of its startup.
                    await client.CoreV1.ReadNamespaceAsync("default", cancellationToken: either.Token);

                    // kube-controller-manager exits if the API server's startup hooks are unfinished after ten seconds.
                    await client.HttpClient.GetStringAsync(new Uri($"{Url}/healthz"), either.Token);
                    return;
                }
                catch (Exception e) when (e is HttpRequestException or HttpOperationException && !either.IsCancellationRequested)
                {
                    ThrowIfEnded();
                    await Task.Delay(Poll, time, either.Token);
                }
            }
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new KubeException(
                $"kube-apiserver did not respond within {_options.StartDeadline}. Last log lines:\n{Tail(At("kube-apiserver.log"))}"
            );
        }
    }

    private void ThrowIfEnded()
    {
        foreach (var (log, _) in _programs.Where(entry => !entry.Program.Running))
        {
            throw new KubeException($"{Path.GetFileNameWithoutExtension(log)} exited unexpectedly. Last lines of {log}:\n{Tail(log)}");
        }
    }

    private void Start(string program, params string[] arguments)
    {
        var log = At(program + ".log");
        _programs.Add((log, BackgroundProgram.Start([Path.Combine(_options.Assets, program), .. arguments], log)));
    }

    private static string Tail(string log) => string.Join('\n', Lines(log).TakeLast(LastWords));

    private static IEnumerable<string> Lines(string log)
    {
        // The program may still have the log open for writing.
        using var reader = new StreamReader(new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    private string At(string name) => Path.Combine(_options.Folder, name);

    private int FreePort()
    {
        var port = new ReservedPort();
        _ports.Add(port);
        return port.Number;
    }
}
