using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Domains.Etcd.Live.Facts;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Manages and inspects the certificates of clients and members.</summary>
internal static class EtcdRunTls
{
    /// <summary>Switches later client connections to TLS, with the certificate that the operator has issued.</summary>
    public static Task TakeCertificatesAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.Environment.TakeCertificatesAsync(cancellationToken);

    /// <summary>Restarts the writer with TLS.</summary>
    public static async Task ChangeWriterOverAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        await run.Environment.StopWriterAsync(cancellationToken);
        await run.TakeCertificatesAsync(cancellationToken);
        await run.StartWriterAsync(cancellationToken);
    }

    /// <summary>Restarts the writer without TLS.</summary>
    public static async Task ChangeWriterBackAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        await run.Environment.StopWriterAsync(cancellationToken);
        run.Environment.DropCertificates();
        await run.StartWriterAsync(cancellationToken);
    }

    /// <summary>Refreshes the clients' certificate files until canceled, as a kubelet does for a mounted Secret.</summary>
    public static async Task FollowCertificatesAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        while (true)
        {
            await run.TakeCertificatesAsync(cancellationToken);
            await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken);
        }
    }

    /// <summary>Returns the serial number of the certificate in a Secret, or an empty string if there is no certificate.</summary>
    public static async Task<string> SerialAsync(this EtcdRun run, string secret, CancellationToken cancellationToken)
    {
        var text = await run.KubectlAsync(
            ["get", "secret", secret, "--ignore-not-found", "-o", "jsonpath={.data.tls\\.crt}"],
            cancellationToken
        );
        if (text.Length == 0)
        {
            return "";
        }

        using var certificate = X509Certificate2.CreateFromPem(Encoding.UTF8.GetString(Convert.FromBase64String(text)));
        return certificate.SerialNumber;
    }

    /// <summary>Creates or replaces a Secret with a certificate and its key.</summary>
    /// <param name="trusted">The content of <c>ca.crt</c>, or null to omit that key.</param>
    public static Task PutSecretAsync(
        this EtcdRun run,
        string name,
        string certificate,
        string key,
        CancellationToken cancellationToken,
        string? trusted = null
    )
    {
        var data = new Dictionary<string, byte[]>
        {
            ["tls.crt"] = Encoding.UTF8.GetBytes(certificate),
            ["tls.key"] = Encoding.UTF8.GetBytes(key),
        };
        if (trusted is not null)
        {
            data["ca.crt"] = Encoding.UTF8.GetBytes(trusted);
        }

        return run.ApplyAsync(
            JsonSerializer.Serialize(
                new
                {
                    apiVersion = "v1",
                    kind = "Secret",
                    metadata = new { name },
                    data,
                }
            ),
            cancellationToken
        );
    }

    /// <inheritdoc cref="EtcdClient.TryWithSecretAsync"/>
    public static Task<ProgramRun.Result> EtcdctlWithAsync(
        this EtcdRun run,
        string secret,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        run.Sandbox.MayHaveDrift |= arguments is ["user" or "role" or "auth", ..];
        return run.Client.TryWithSecretAsync(secret, arguments, cancellationToken);
    }

    /// <summary>Tries to list keys without a client certificate and without verifying the server's certificate.</summary>
    public static Task<ProgramRun.Result> QueryWithoutCertificateAsync(
        this EtcdRun run,
        string endpoint,
        CancellationToken cancellationToken
    )
    {
        string[] options = ["--insecure-skip-tls-verify", "--insecure-transport=false", "--command-timeout=3s"];
        return run.Environment.RunAsync(
            [run.Client.Program, "--endpoints", endpoint, .. options, "get", "", "--prefix", "--keys-only"],
            cancellationToken
        );
    }

    /// <summary>Returns the logs, recordings, status files and objects other than Secrets that contain one of the private keys.</summary>
    public static async Task<IReadOnlyList<string>> WhereKeysStandAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        var encoded = await run.KubectlAsync(
            ["get", "secrets", "-o", "jsonpath={range .items[*]}{.data.tls\\.key}{\"\\n\"}{end}"],
            cancellationToken
        );
        var keys = encoded
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(key => Encoding.UTF8.GetString(Convert.FromBase64String(key)).Split('\n')[1])
            .ToArray();
        Assert.NotEmpty(keys);
        var locations = new Dictionary<string, string>
        {
            ["events"] = await run.KubectlAsync(["get", "events", "-o", "yaml"], cancellationToken),
            ["objects"] = await run.KubectlAsync(["get", "statefulsets,pods,configmaps,etcdclusters", "-o", "yaml"], cancellationToken),
            ["status"] = await run.FileAsync(EtcdRun.StatusPath, cancellationToken) ?? "",
        };
        foreach (var file in (string[])["operator.log", "sandbox.log", "recording.jsonl"])
        {
            locations[file] = await File.ReadAllTextAsync(Path.Combine(run.Sandbox.EnvironmentFolder, file), cancellationToken);
        }

        return
        [
            .. locations
                .Where(location => keys.Any(key => location.Value.Contains(key, StringComparison.Ordinal)))
                .Select(location => location.Key),
        ];
    }

    /// <summary>Waits until a member has presented a certificate to the operator.</summary>
    public static Task UntilPresentedAsync(this EtcdRun run, string serial, CancellationToken cancellationToken) =>
        run.Watchdog.PollAsync(
            $"a member to present certificate {serial}",
            token => File.ReadAllTextAsync(run.Sandbox.Recording, token),
            recording =>
                recording.Contains($"\"{nameof(EndpointStatus.CertificateSerial)}\":\"{serial}\"", StringComparison.OrdinalIgnoreCase),
            cancellationToken
        );

    /// <summary>Returns the distinct sets of CA keys that the members trust.</summary>
    public static async Task<IReadOnlyList<string>> AuthoritiesAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        const string Format = "jsonpath={range .items[*]}{.metadata.annotations.gitops-operator\\.dev/trusted-keys},{end}";
        var keys = await run.KubectlAsync(["get", "pods", "-l", "gitops-operator.dev/cluster=orders", "-o", Format], cancellationToken);
        return [.. keys.Split(',', StringSplitOptions.RemoveEmptyEntries).Distinct()];
    }
}
