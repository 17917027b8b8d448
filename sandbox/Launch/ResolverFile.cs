using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>Mounts the sandbox's resolver configuration over /etc/resolv.conf. The mount is visible only inside the sandbox.</summary>
internal static class ResolverFile
{
    private const string Machine = "/etc/resolv.conf";

    public static async Task MountAsync(NodeOptions options, CancellationToken cancellationToken)
    {
        var own = Path.Combine(options.Directory, "resolv.conf");
        await File.WriteAllTextAsync(own, ResolvConf.For(options, "default"), cancellationToken);

        // The file is often a symbolic link into /run, which is empty in the sandbox. The link's target must exist for the mount to
        // succeed.
        if (new FileInfo(Machine).ResolveLinkTarget(returnFinalTarget: true) is FileInfo { Exists: false } end)
        {
            Directory.CreateDirectory(end.DirectoryName!);
            await File.WriteAllTextAsync(end.FullName, "", cancellationToken);
        }

        await HostProgram.RunAsync("mount", ["--bind", own, Machine], cancellationToken);
    }
}
