namespace GitOpsOperator.TestKit.Image;

/// <summary>
/// A root file system that contains only the files of the operator's image. It has no shell, package manager or extra libraries from the
/// host. <c>scripts/image-root.sh</c> builds it.
/// </summary>
public sealed class ImageRoot : IAsyncLifetime
{
    /// <summary>The UID of the image's user.</summary>
    public const string User = "1654";

    /// <summary>The value that programs use as both the access key ID and the secret key for an object store.</summary>
    public const string StoreLogin = "image";

    private const string Resolver = "/etc/resolv.conf";

    private static readonly string Bubblewrap = Path.Combine(Binaries.Folder, "tools", "bwrap");

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("gitops-image-");

    private string? _missing;

    public async ValueTask InitializeAsync()
    {
        var (code, output) = await RunAsync([Checkout.File("scripts", "image-root.sh"), _root.FullName], CancellationToken.None);
        if (code != 0)
        {
            _missing = output;
            return;
        }

        (code, output) = await RunAsync("/usr/bin/git", ["--version"], _root.FullName, User, CancellationToken.None);
        _missing = code == 0 ? null : $"this machine does not start a program in another root: {output}";
    }

    /// <summary>Runs a program in the image's root file system.</summary>
    /// <param name="shared">A folder that is mounted at /test. The program trusts the CAs in the folder's authorities.pem file.</param>
    public async Task<(int Code, string Text)> RunAsync(
        string program,
        IReadOnlyList<string> arguments,
        string shared,
        string user,
        CancellationToken cancellationToken
    )
    {
        string[] test =
        [
            .. (string[])["--bind", shared, "/test", "--setenv", "SSL_CERT_FILE", "/test/authorities.pem"],
            .. (string[])["--setenv", "AWS_ACCESS_KEY_ID", StoreLogin, "--setenv", "AWS_SECRET_ACCESS_KEY", StoreLogin],
        ];
        return await RunAsync([Bubblewrap, .. Arguments(user), .. test, program, .. arguments], cancellationToken);
    }

    /// <summary>
    /// Returns the command that starts the operator in the image's root file system, with the mounts that a kubelet would provide.
    /// </summary>
    /// <param name="folders">The host folders to mount as volumes. Each folder keeps its host path.</param>
    public IReadOnlyList<string> OperatorCommand(params IReadOnlyList<string> folders)
    {
        foreach (var folder in folders)
        {
            Directory.CreateDirectory(_root.FullName + folder);
        }

        File.WriteAllText(_root.FullName + Resolver, "");
        return
        [
            Bubblewrap,
            "--die-with-parent", // The parent is nsenter, which has only one thread.
            .. Arguments(User),
            .. folders.SelectMany(folder => (string[])["--bind", folder, folder]),
            .. (string[])["--ro-bind", Resolver, Resolver],
            "/app/gitops-operator",
        ];
    }

    private static async Task<(int Code, string Text)> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        var result = await ProgramRun.RunAsync(command, folder: null, cancellationToken);
        return (result.ExitCode, result.Output + result.Error);
    }

    private string[] Arguments(string user)
    {
        Assert.SkipWhen(_missing is not null, _missing ?? "");
        var runtime = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", ".."));
        return
        [
            .. (string[])["--ro-bind", _root.FullName, "/", "--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"],
            .. (string[])["--ro-bind", AppContext.BaseDirectory, "/app", "--ro-bind", runtime, "/usr/share/dotnet"],
            .. (string[])["--unshare-user", "--unshare-pid", "--uid", user, "--gid", "1654", "--clearenv"],
            .. (string[])["--setenv", "PATH", "/usr/bin", "--setenv", "DOTNET_ROOT", "/usr/share/dotnet"],
            .. (string[])["--setenv", "AWS_EC2_METADATA_DISABLED", "true", "--setenv", "GITOPS_OPERATOR_IMAGE_LOOKUP", "false"],
        ];
    }

    public ValueTask DisposeAsync()
    {
        _root.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }
}
