using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Corrections;

/// <summary>A manifest that passes validation but cannot be applied.</summary>
/// <param name="Change">The function that introduces the mistake into the previous spec.</param>
/// <param name="Effect">The failure that the mistake causes.</param>
internal sealed record Mistake(Func<EtcdSpec, EtcdSpec> Change, Effect Effect)
{
    /// <summary>The name used for any resource that does not exist.</summary>
    private const string Missing = "nosuch";

    private static readonly PodSettings Pods = PodSettings.None;

    public static readonly Dictionary<string, Mistake> ByName = new()
    {
        ["a nodeSelector that fits no node"] = new(
            spec => spec with { Pods = Pods with { Spec = $$$"""{"nodeSelector":{"pool":"{{{Missing}}}"}}""" } },
            Effect.OnNoNode
        ),
        ["an image that is missing"] = new(spec => spec with { ImageRepository = $"registry.example/{Missing}" }, Effect.NotPulled),
        ["a version that is missing"] = new(spec => spec with { Version = new(3, 5, 99) }, Effect.NotPulled),
        ["a Secret that is missing"] = new(
            spec =>
                spec with
                {
                    Pods = Pods with { Template = $$$"""{"volumes":[{"name":"x","secret":{"secretName":"{{{Missing}}}"}}]}""" },
                },
            Effect.NotStarted
        ),
        ["an option that etcd does not start with"] = new(
            spec => spec with { Options = spec.Options with { HeartbeatInterval = 7 } },
            Effect.Crashes
        ),
        ["pods that a quota refuses"] = new(
            spec => spec with { Pods = Pods with { Labels = """{"quota":"exceeded"}""" } },
            Effect.NoPodIsCreated
        ),
        ["a pod template that Kubernetes refuses"] = new(
            spec => spec with { Pods = Pods with { Template = """{"hostname":"-"}""" } },
            Effect.MembersAreRefused
        ),
        ["labels that cut off the operator"] = new(
            spec => spec with { Pods = Pods with { Labels = """{"tier":"db"}""" } },
            Effect.OutOfReach
        ),
        ["a Service that a quota refuses"] = new(
            spec => spec with { ClientService = ClientServiceSettings.Default with { Type = "LoadBalancer" } },
            Effect.ServicesAreRefused
        ),
        ["a NetworkPolicy that Kubernetes refuses"] = new(
            spec => spec with { Clients = """[{"ipBlock":{"cidr":"10.0.0.0/33"}}]""" },
            Effect.PolicyIsRefused
        ),
        ["a NetworkPolicy that this operator does not manage"] = new(
            spec => spec with { Clients = """[{"podSelector":{}}]""" },
            Effect.PoliciesAreNotManaged
        ),
        ["TLS that this operator does not manage"] = new(
            spec => spec with { Tls = new() { Clients = TlsMode.Allowed } },
            Effect.SecretsAreNotManaged
        ),
        ["an issuer that is missing"] = new(
            spec =>
                spec with
                {
                    Tls = new() { Clients = TlsMode.Allowed, Issuer = Missing },
                },
            Effect.AuthorityIsMissing
        ),
        ["a bucket that refuses its credentials, before hibernation"] = new(
            spec =>
                spec with
                {
                    Hibernate = true,
                    Backup = new(new("0 0 1 1 *"), Keep: 2) { Store = new("backups") { Secret = Missing } },
                },
            Effect.SnapshotsFail
        ),
    };
}

/// <summary>The failure that a mistake causes in the cluster.</summary>
internal enum Effect
{
    OnNoNode,
    NotPulled,
    NotStarted,
    Crashes,
    NoPodIsCreated,

    /// <summary>The member is healthy according to its peers and its kubelet, but the operator cannot connect to it.</summary>
    OutOfReach,

    /// <summary>The API server rejects the StatefulSets that are rendered from the manifest.</summary>
    MembersAreRefused,
    ServicesAreRefused,
    PolicyIsRefused,
    PoliciesAreNotManaged,
    SecretsAreNotManaged,
    AuthorityIsMissing,
    SnapshotsFail,
}
