using System.Diagnostics;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.TestKit.Git;

/// <summary>
/// A real sshd that accepts one key for the user <c>git</c>. It runs unprivileged in its own user namespace and uses the binaries from
/// <c>scripts/binaries.sh</c>. The host therefore needs no extra package or account.
/// </summary>
public sealed class SshServer : IAsyncDisposable
{
    private const int MissingLibrary = 127;

    private readonly Process _sshd;

    private SshServer(Process sshd, string folder, int port) => (_sshd, Folder, Port) = (sshd, folder, port);

    public static string Programs => Path.Combine(Binaries.Folder, "tools", "ssh");

    public string Folder { get; }

    public int Port { get; }

    public string Key => Path.Combine(Folder, "key");

    public string KnownHosts => Path.Combine(Folder, "known_hosts");

    public static async Task<SshServer> StartAsync(string folder, CancellationToken cancellationToken)
    {
        string[] probe = [$"LD_LIBRARY_PATH={Programs}", Binaries.RequireTool("ssh/sshd"), "-V"];
        var (exitCode, _, error) = await HostProgram.TryAsync("env", probe, cancellationToken);
        Assert.SkipWhen(exitCode == MissingLibrary, $"Cannot run sshd. Install it, and set GITOPS_DOWNLOAD_SOURCE=host: {error}");
        Directory.CreateDirectory(folder);

        // Prefer the installed SSH client, which users would run. The fetched client is the fallback.
        var path = Environment.GetEnvironmentVariable("PATH")!;
        if (!path.Split(':').Contains(Programs))
        {
            Environment.SetEnvironmentVariable("PATH", $"{path}:{Programs}");
        }

        var port = LoopbackPorts.Free();
        await KeyAsync(Path.Combine(folder, "key"), cancellationToken);
        await KeyAsync(Path.Combine(folder, "host"), cancellationToken);

        // ssh would trust a public key file next to the private key. A Secret has no such file, so move the file away.
        File.Move(Path.Combine(folder, "key.pub"), Path.Combine(folder, "authorized"));
        await File.WriteAllTextAsync(
            Path.Combine(folder, "known_hosts"),
            $"[127.0.0.1]:{port} {await File.ReadAllTextAsync(Path.Combine(folder, "host.pub"), cancellationToken)}",
            cancellationToken
        );
        await File.WriteAllTextAsync(Path.Combine(folder, "passwd"), "git:x:1000:1000::/tmp:/bin/sh\n", cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(folder, "group"), "git:x:1000:\n", cancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(folder, "sshd.conf"),
            $"""
            ListenAddress 127.0.0.1
            Port {port}
            HostKey {folder}/host
            AuthorizedKeysFile {folder}/authorized
            PasswordAuthentication no
            UsePAM no
            StrictModes no
            PidFile none

            """,
            cancellationToken
        );
        var bubblewrap = Binaries.RequireBubblewrap();
        var sshd = Process.Start(
            new ProcessStartInfo(
                bubblewrap,
                [
                    "--unshare-user",
                    "--uid",
                    "1000",
                    "--gid",
                    "1000",
                    // Do not add --die-with-parent. The kernel would kill sshd when .NET retires the thread that started it.
                    "--dev-bind",
                    "/",
                    "/",
                    "--ro-bind",
                    Path.Combine(folder, "passwd"),
                    "/etc/passwd",
                    "--ro-bind",
                    Path.Combine(folder, "group"),
                    "/etc/group",
                    "--setenv",
                    "LD_LIBRARY_PATH",
                    Programs,
                    Path.Combine(Programs, "sshd"),
                    "-D",
                    "-e",
                    "-f",
                    Path.Combine(folder, "sshd.conf"),
                ]
            )
            {
                RedirectStandardError = true,
            }
        )!;
        var line = await sshd.StandardError.ReadLineAsync(cancellationToken);
        Assert.SkipWhen(line?.StartsWith("bwrap:", StringComparison.Ordinal) == true, $"this machine forbids user namespaces: {line}");
        Assert.StartsWith("Server listening", line, StringComparison.Ordinal);
        _ = sshd.StandardError.ReadToEndAsync(CancellationToken.None);
        return new(sshd, folder, port);
    }

    public string GetUrl(string path) => $"ssh://git@127.0.0.1:{Port}{path}";

    /// <summary>Generates a key pair without a passphrase and writes it to FILE and FILE.pub.</summary>
    public static async Task KeyAsync(string file, CancellationToken cancellationToken)
    {
        using var keygen = Process.Start(
            new ProcessStartInfo(Binaries.RequireTool("ssh/ssh-keygen"), ["-q", "-t", "ed25519", "-N", "", "-f", file])
        )!;
        await keygen.WaitForExitAsync(cancellationToken);
        Assert.Equal(0, keygen.ExitCode);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_sshd.HasExited)
        {
            _sshd.Kill(entireProcessTree: true);
        }

        await _sshd.WaitForExitAsync(CancellationToken.None);
        _sshd.Dispose();
    }
}
