using GitOpsOperator.Sandbox.Binaries;
using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit;

/// <summary>
/// The versions that <c>scripts/binaries.sh</c> has fetched, or that GITOPS_ETCD_RELEASES names, by role: Debian's newest moves.
/// </summary>
public static class Binaries
{
    public const string Old = "old";
    public const string Newer = "newer";
    public const string Newest = "newest";

    // The very folder that the sandbox under test takes its programs from.
    public static string Folder => SandboxBinaries.Folder();

    /// <exception cref="InvalidOperationException">Nothing was fetched: <c>make binaries</c> does it.</exception>
    public static string Etcd(string role) => Of("etcd", role);

    /// <exception cref="InvalidOperationException">Nothing was fetched: <c>make binaries</c> does it.</exception>
    public static string Prometheus(string role) => Of("prometheus", role);

    /// <exception cref="InvalidOperationException">Nothing was fetched: <c>make binaries</c> does it.</exception>
    public static string Alertmanager(string role) => Of("alertmanager", role, least: 2);

    /// <summary>Returns the newest release of a minor of etcd; null where there is none of it.</summary>
    public static string? EtcdOfMinor(int minor) =>
        EtcdRoles
            .Chain(Directory.EnumerateDirectories(Path.Combine(Folder, "etcd")).Select(path => Path.GetFileName(path)))
            .LastOrDefault(version => Version.Parse(version).Minor == minor);

    private static string Of(string product, string role, int least = 3)
    {
        var folder = Path.Combine(Folder, product);
        IReadOnlyList<string> versions = Directory.Exists(folder)
            ? Ordered(product, Directory.EnumerateDirectories(folder).Select(path => Path.GetFileName(path)))
            : [];
        if (versions.Count < least)
        {
            throw new InvalidOperationException($"{folder} holds {versions.Count} versions of {product}; run `make binaries` first");
        }

        return role switch
        {
            Old => versions[0],
            Newer => versions[1],
            Newest => versions[^1],
            _ => throw new ArgumentException($"There is no role {role}", nameof(role)),
        };
    }

    /// <summary>Oldest first; of etcd the last three, each of which can be reached from the one before.</summary>
    private static IReadOnlyList<string> Ordered(string product, IEnumerable<string> versions) =>
        product == "etcd"
            ? [.. EtcdRoles.Chain(versions).TakeLast(3)]
            : [.. versions.Where(name => Version.TryParse(name, out _)).OrderBy(name => Version.Parse(name))];

    /// <summary>
    /// Makes a folder with all programs in which one more version of etcd is really another: its image says one thing and holds another,
    /// as after a wrong push.
    /// </summary>
    public static string Mislabelled(string folder, string version, string really)
    {
        Directory.CreateDirectory(Path.Combine(folder, "etcd"));
        foreach (
            var path in Directory
                .EnumerateDirectories(Folder)
                .Where(path => Path.GetFileName(path) is var name && name != "etcd" && !name.StartsWith('.'))
        )
        {
            Directory.CreateSymbolicLink(Path.Combine(folder, Path.GetFileName(path)), Path.GetFullPath(path));
        }

        foreach (var path in Directory.EnumerateDirectories(Path.Combine(Folder, "etcd")))
        {
            Directory.CreateSymbolicLink(Path.Combine(folder, "etcd", Path.GetFileName(path)), Path.GetFullPath(path));
        }

        Directory.CreateSymbolicLink(Path.Combine(folder, "etcd", version), Path.GetFullPath(Path.Combine(Folder, "etcd", really)));
        return folder;
    }

    public static string Kubectl => Path.Combine(Folder, "tools", "kubectl");

    /// <summary>Appends the fetched tools, such as kustomize, to the PATH of this process and its children.</summary>
    public static void AddToolsToPath() => ProgramPath.AddTools(Folder);

    /// <summary>What reads snapshots: etcdutl, where the version has it.</summary>
    public static string SnapshotTool(string version) =>
        Path.Combine(Folder, "etcd", version, "etcdutl") is var etcdutl && File.Exists(etcdutl) ? etcdutl : Etcdctl(version);

    public static string Etcdctl(string version) => Path.Combine(Folder, "etcd", version, "etcdctl");
}
