namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>An elevated privilege that a manifest requests for its pods.</summary>
/// <param name="Name">One of <see cref="PodPrivileges.Names"/>.</param>
/// <param name="Field">The field that requests the privilege, such as <c>spec.containers[0].securityContext.privileged</c>.</param>
/// <param name="Value">The requested value, for use in messages.</param>
public sealed record PodPrivilege(string Name, string Field, string Value);

/// <summary>
/// Finds settings that give a pod control over its node or other pods. These are the settings that the baseline Pod Security Standard
/// forbids (https://kubernetes.io/docs/concepts/security/pod-security-standards/#baseline). The two system priority classes also count,
/// because their pods can preempt any other pod.
/// </summary>
public static class PodPrivileges
{
    /// <summary>The service account of a pod that does not specify one.</summary>
    public const string DefaultServiceAccount = "default";

    private const string AppArmorAnnotation = "container.apparmor.security.beta.kubernetes.io/";

    private static readonly ImmutableHashSet<string> SafeCapabilities =
    [
        "AUDIT_WRITE",
        "CHOWN",
        "DAC_OVERRIDE",
        "FOWNER",
        "FSETID",
        "KILL",
        "MKNOD",
        "NET_BIND_SERVICE",
        "SETFCAP",
        "SETGID",
        "SETPCAP",
        "SETUID",
        "SYS_CHROOT",
    ];

    private static readonly ImmutableHashSet<string> SafeSeLinuxTypes =
    [
        "container_t",
        "container_init_t",
        "container_kvm_t",
        "container_engine_t",
    ];

    private static readonly ImmutableHashSet<string> SafeProfileTypes = ["RuntimeDefault", "Localhost"];

    private static readonly ImmutableHashSet<string> SafeSysctls =
    [
        "kernel.shm_rmid_forced",
        "net.ipv4.ip_local_port_range",
        "net.ipv4.ip_local_reserved_ports",
        "net.ipv4.ip_unprivileged_port_start",
        "net.ipv4.ping_group_range",
        "net.ipv4.tcp_fin_timeout",
        "net.ipv4.tcp_keepalive_intvl",
        "net.ipv4.tcp_keepalive_probes",
        "net.ipv4.tcp_keepalive_time",
        "net.ipv4.tcp_syncookies",
    ];

    private static readonly ImmutableArray<string> HostNamespaces = ["hostNetwork", "hostPID", "hostIPC"];
    private static readonly ImmutableArray<string> ContainerLists = ["containers", "initContainers"];

    /// <summary>The probe and lifecycle hook handlers that have a <c>host</c> field.</summary>
    private static readonly ImmutableArray<string> Handlers = ["httpGet", "tcpSocket"];

    private static readonly ImmutableArray<string> Hooks =
    [
        "livenessProbe",
        "readinessProbe",
        "startupProbe",
        "lifecycle.postStart",
        "lifecycle.preStop",
    ];

    /// <summary>Maps the name of each privilege to its description.</summary>
    public static readonly ImmutableSortedDictionary<string, string> Names = ImmutableSortedDictionary.CreateRange<string, string>([
        new("appArmor", "an exemption from the container runtime's AppArmor profile"),
        new("capabilities", "Linux capabilities beyond the container defaults"),
        new("hostNamespaces", "access to the node's network, process or IPC namespace"),
        new("hostPath", "access to a directory on the node"),
        new("hostPorts", "a port on the node"),
        new("hostProbes", "a probe or lifecycle hook that makes the kubelet connect to an arbitrary host"),
        new("privileged", "full root access to the node"),
        new("procMount", "an unmasked /proc file system"),
        new("seLinux", "a custom SELinux type, user or role"),
        new("seccomp", "an exemption from the container runtime's seccomp profile"),
        new("sysctls", "changes to the node's kernel settings"),
        new("systemPriority", "a system priority class, which lets the pod preempt other pods"),
    ]);

    /// <param name="pod">A mapping of PodSpec fields. Any field can be absent.</param>
    public static IEnumerable<PodPrivilege> Find(SpecNode pod, string path) =>
        [
            .. HostNamespaces.SelectMany(field => FindIfTrue("hostNamespaces", pod[field], $"{path}.{field}")),
            .. FindInSecurityContext(pod["securityContext"], $"{path}.securityContext"),
            .. FindInItems(pod["securityContext"]["sysctls"], $"{path}.securityContext.sysctls", FindUnsafeSysctl),
            .. FindInItems(pod["volumes"], $"{path}.volumes", FindHostPath),
            .. FindSystemPriority(pod["priorityClassName"], $"{path}.priorityClassName"),
            .. ContainerLists.SelectMany(list => FindInItems(pod[list], $"{path}.{list}", FindInContainer)),
        ];

    /// <summary>Before Kubernetes 1.30, AppArmor was configured with annotations.</summary>
    public static IEnumerable<PodPrivilege> FindInAnnotations(SpecNode annotations, string path)
    {
        foreach (var (key, value) in annotations.Fields)
        {
            var isAppArmorAnnotation = key.StartsWith(AppArmorAnnotation, StringComparison.Ordinal);
            if (isAppArmorAnnotation && value.Text is { } profile && !IsBaselineAppArmorProfile(profile))
            {
                yield return new("appArmor", $"{path}.{key}", profile);
            }
        }
    }

    private static bool IsBaselineAppArmorProfile(string profile) =>
        profile == "runtime/default" || profile.StartsWith("localhost/", StringComparison.Ordinal);

    private static IEnumerable<PodPrivilege> FindInContainer(SpecNode container, string path)
    {
        var context = container["securityContext"];
        return
        [
            .. FindInSecurityContext(context, $"{path}.securityContext"),
            .. FindIfTrue("privileged", context["privileged"], $"{path}.securityContext.privileged"),
            .. FindInItems(context["capabilities"]["add"], $"{path}.securityContext.capabilities.add", FindUnsafeCapability),
            .. FindIfUnsafeValue("procMount", context["procMount"], ["Default"], $"{path}.securityContext.procMount"),
            .. FindInItems(container["ports"], $"{path}.ports", FindHostPort),
            .. Hooks.SelectMany(hook => FindHostProbes(container, hook, path)),
        ];
    }

    private static IEnumerable<PodPrivilege> FindHostProbes(SpecNode container, string hook, string path)
    {
        var probe = hook.Split('.').Aggregate(container, (node, field) => node[field]);
        return Handlers.SelectMany(handler => FindIfSet("hostProbes", probe[handler]["host"], $"{path}.{hook}.{handler}.host"));
    }

    private static IEnumerable<PodPrivilege> FindInItems(
        SpecNode list,
        string path,
        Func<SpecNode, string, IEnumerable<PodPrivilege>> find
    ) => list.Items.SelectMany((item, index) => find(item, $"{path}[{index}]"));

    private static IEnumerable<PodPrivilege> FindUnsafeSysctl(SpecNode sysctl, string path) =>
        FindIfUnsafeValue("sysctls", sysctl["name"], SafeSysctls, $"{path}.name");

    private static IEnumerable<PodPrivilege> FindUnsafeCapability(SpecNode capability, string path) =>
        FindIfUnsafeValue("capabilities", capability, SafeCapabilities, path);

    private static IEnumerable<PodPrivilege> FindHostPath(SpecNode volume, string path) =>
        FindIfSet("hostPath", volume["hostPath"]["path"], $"{path}.hostPath");

    private static IEnumerable<PodPrivilege> FindHostPort(SpecNode port, string path) =>
        port["hostPort"].WholeNumber is null or 0 ? [] : FindIfSet("hostPorts", port["hostPort"], $"{path}.hostPort");

    private static IEnumerable<PodPrivilege> FindSystemPriority(SpecNode className, string path) =>
        className.Text is { } name && name.StartsWith("system-", StringComparison.Ordinal) ? [new("systemPriority", path, name)] : [];

    /// <summary>Checks the fields that pod and container security contexts have in common.</summary>
    private static IEnumerable<PodPrivilege> FindInSecurityContext(SpecNode context, string path) =>
        [
            .. FindIfTrue("privileged", context["windowsOptions"]["hostProcess"], $"{path}.windowsOptions.hostProcess"),
            .. FindIfUnsafeValue("appArmor", context["appArmorProfile"]["type"], SafeProfileTypes, $"{path}.appArmorProfile.type"),
            .. FindIfUnsafeValue("seccomp", context["seccompProfile"]["type"], SafeProfileTypes, $"{path}.seccompProfile.type"),
            .. FindIfUnsafeValue("seLinux", context["seLinuxOptions"]["type"], SafeSeLinuxTypes, $"{path}.seLinuxOptions.type"),
            .. FindIfSet("seLinux", context["seLinuxOptions"]["user"], $"{path}.seLinuxOptions.user"),
            .. FindIfSet("seLinux", context["seLinuxOptions"]["role"], $"{path}.seLinuxOptions.role"),
        ];

    private static IEnumerable<PodPrivilege> FindIfTrue(string name, SpecNode node, string path) =>
        node.Boolean == true ? [new(name, path, "true")] : [];

    /// <summary>Reports the privilege if the field is set. An empty string counts as not set.</summary>
    private static IEnumerable<PodPrivilege> FindIfSet(string name, SpecNode node, string path) =>
        node.ScalarText is { Length: > 0 } text ? [new(name, path, text)] : [];

    private static IEnumerable<PodPrivilege> FindIfUnsafeValue(
        string name,
        SpecNode node,
        ImmutableHashSet<string> safeValues,
        string path
    ) => node.ScalarText is { Length: > 0 } text && !safeValues.Contains(text) ? [new(name, path, text)] : [];
}
