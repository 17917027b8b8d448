namespace GitOpsOperator.TestKit.Etcd;

/// <summary>
/// Locates real etcd binaries at <c>VERSION/etcd</c> in the folder that ETCD_BINARIES specifies. By default, the binaries come from
/// <see cref="Binaries"/>.
/// </summary>
public static class EtcdBinaries
{
    public static readonly string Folder = Environment.GetEnvironmentVariable("ETCD_BINARIES") is { Length: > 0 } specified
        ? specified
        : Path.Combine(Binaries.Folder, "etcd");

    public static string Find(string version)
    {
        var path = Path.Combine(Folder, version, "etcd");
        return File.Exists(path)
            ? path
            : throw new InvalidOperationException(
                $"etcd {version} is not at {path}. `make binaries` fetches it; ETCD_BINARIES names another folder."
            );
    }
}
