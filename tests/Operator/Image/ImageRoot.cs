using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Image;

/// <summary>
/// The files that the image has, and no others: there is no shell, no package manager and no library that only a developer's machine has.
/// <c>scripts/image-root.sh</c> makes it.
/// </summary>
public sealed class ImageRoot : IAsyncLifetime
{
    /// <summary>The id of the user that the image has.</summary>
    public const string User = "1654";

    /// <summary>Key id and secret that programs have for an object store.</summary>
    public const string StoreLogin = "image";

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("gitops-image-");

    private string? _missing;

    public async ValueTask InitializeAsync()
    {
        var (code, said) = await Programs.RunAsync(Checkout.File("scripts", "image-root.sh"), [_root.FullName], "", CancellationToken.None);
        if (code != 0)
        {
            _missing = said;
            return;
        }

        (code, said) = await RunAsync("/usr/bin/git", ["--version"], _root.FullName, User, CancellationToken.None);
        _missing = code == 0 ? null : $"this machine does not start a program in another root: {said}";
    }

    /// <summary>Runs a program with these files alone.</summary>
    /// <param name="shared">A folder that it finds as /test. Authorities in its file authorities.pem are trusted.</param>
    public async Task<(int Code, string Text)> RunAsync(
        string program,
        IReadOnlyList<string> arguments,
        string shared,
        string user,
        CancellationToken cancellationToken
    )
    {
        Assert.SkipWhen(_missing is not null, _missing ?? "");
        var runtime = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", ".."));
        string[] places =
        [
            .. (string[])["--ro-bind", _root.FullName, "/", "--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"],
            .. (string[])["--ro-bind", AppContext.BaseDirectory, "/app", "--ro-bind", runtime, "/usr/share/dotnet"],
            .. (string[])["--bind", shared, "/test"],
        ];
        string[] process =
        [
            .. (string[])["--unshare-user", "--unshare-pid", "--uid", user, "--gid", "1654", "--die-with-parent", "--clearenv"],
            .. (string[])["--setenv", "PATH", "/usr/bin", "--setenv", "DOTNET_ROOT", "/usr/share/dotnet"],
            .. (string[])["--setenv", "SSL_CERT_FILE", "/test/authorities.pem"],
            .. (string[])["--setenv", "AWS_ACCESS_KEY_ID", StoreLogin, "--setenv", "AWS_SECRET_ACCESS_KEY", StoreLogin],
            .. (string[])["--setenv", "AWS_EC2_METADATA_DISABLED", "true"],
        ];
        return await Programs.RunAsync(
            Path.Combine(Binaries.Folder, "tools", "bwrap"),
            [.. places, .. process, program, .. arguments],
            "",
            cancellationToken
        );
    }

    public ValueTask DisposeAsync()
    {
        _root.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }
}
