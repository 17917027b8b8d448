using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>Checks whether the sandbox can create its Linux namespaces. This does not require root, but some systems forbid it.</summary>
internal static class NamespaceSupport
{
    public static readonly IReadOnlyList<string> Unshare =
    [
        "--user",
        "--map-root-user",
        "--net",
        "--mount",
        "--pid",
        "--fork",
        "--kill-child",
        "--mount-proc",
    ];

    /// <summary>Returns an error message for the user, or null if namespaces work.</summary>
    public static async Task<string?> ProblemAsync(CancellationToken cancellationToken)
    {
        string reason;
        try
        {
            // Also create a mount and a network device, because some systems allow the namespaces but forbid these operations.
            var (exitCode, _, error) = await HostProgram.TryAsync(
                "unshare",
                [.. Unshare, "sh", "-c", "mount -t tmpfs tmpfs /run && PATH=$PATH:/usr/sbin:/sbin ip link add sandbox0 type bridge"],
                cancellationToken
            );
            if (exitCode == 0)
            {
                return null;
            }

            reason = error.Trim();
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            reason = e.Message;
        }

        return $"""
            Cannot create the sandbox's Linux namespaces on this machine: {reason}
            Use one of these fixes:
              - Allow unprivileged user namespaces. Use sysctl to set kernel.unprivileged_userns_clone=1 (Debian) or
                kernel.apparmor_restrict_unprivileged_userns=0 (Ubuntu), and set user.max_user_namespaces above 0.
              - If you use a container, start it with --privileged, or with a seccomp profile that allows unshare and mount.
              - Run the sandbox as root.
              - Use a real Kubernetes cluster. The operator does not require the sandbox.
            """;
    }
}
