using GitOpsOperator.Sandbox.Dns;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>Generates /etc/resolv.conf as a kubelet does for the ClusterFirst DNS policy.</summary>
internal static class ResolvConf
{
    public static string For(NodeOptions options, string @namespace) =>
        $"""
            nameserver {options.Address}
            search {@namespace}.svc.{ServiceRecords.ClusterDomain} svc.{ServiceRecords.ClusterDomain} {ServiceRecords.ClusterDomain}
            options ndots:5

            """;
}
