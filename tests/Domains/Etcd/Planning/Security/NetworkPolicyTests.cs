using GitOpsOperator.Domains.Etcd.Tests.Planning.Recovery;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Security;

/// <summary>Tests the NetworkPolicy that controls which pods can connect to members.</summary>
public sealed class NetworkPolicyTests
{
    private const string Shop = """[{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"shop"}}}]""";

    private static readonly EtcdLive Managed = EtcdTestStates.Nothing with { NetworkPolicy = new(null) };

    [Fact]
    public void Policy_is_created_before_the_first_member_and_follows_the_manifest()
    {
        var first = EtcdTestStates.Until(EtcdTestStates.Desired(3), Managed, live => live.Members.Length > 0);
        Assert.Equal(EtcdRendering.HashNetworkPolicy(EtcdTestStates.Desired(3).GetEffectiveTarget(first)), first.NetworkPolicy!.Hash);

        var end = EtcdTestStates.AtRest(For(Shop), EtcdTestStates.AtRest(EtcdTestStates.Desired(3), Managed));
        Assert.Equal(EtcdRendering.HashNetworkPolicy(For(Shop).ToTarget()), end.NetworkPolicy!.Hash);
        Assert.NotEqual(first.NetworkPolicy.Hash, end.NetworkPolicy.Hash);
    }

    [Fact]
    public void Manifest_that_needs_a_policy_is_blocked_if_policies_are_not_managed()
    {
        var stopped = EtcdTestStates.Until(For(Shop), EtcdTestStates.Nothing, live => live.Shared.PeerServiceHash is not null);

        Assert.Equal(("network-policy", "network-policies-not-managed"), Rule(For(Shop), stopped));
        Assert.IsType<Decision<EtcdStep>.Converged>(
            EtcdPlanner.DecideNextStep(EtcdTestStates.Desired(3), EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3)))
        );
    }

    /// <summary>The policy must allow the connections that the cluster needs and keep other pods away from the peer port.</summary>
    [Fact]
    public void Policy_restricts_the_peer_port_to_members_and_the_client_port_to_allowed_pods()
    {
        var rules = EtcdRendering
            .RenderNetworkPolicy(For(Shop).ToTarget())
            .Spec.Ingress.ToDictionary(rule => rule.Ports.Single().Port.Value);

        var peer = Assert.Single(rules["2380"].FromProperty);
        Assert.Equal("orders", Assert.Single(peer.PodSelector.MatchLabels).Value);
        Assert.Null(peer.NamespaceSelector);
        Assert.Equal(
            ["orders", "gitops-operator", "shop"],
            rules["2379"].FromProperty.Select(from => (from.PodSelector ?? from.NamespaceSelector).MatchLabels.Single().Value)
        );
        Assert.Null(rules["2381"].FromProperty);
        Assert.Null(
            EtcdRendering
                .RenderNetworkPolicy(EtcdTestStates.Desired(3).ToTarget())
                .Spec.Ingress.Single(rule => rule.Ports[0].Port.Value == "2379")
                .FromProperty
        );
    }

    /// <summary>Any user can set the operator's label on a pod, but access to the operator's namespace is restricted.</summary>
    [Fact]
    public void Policy_admits_operator_pods_only_from_the_operator_namespace()
    {
        var desired = For(Shop) with { OperatorNamespace = "operators" };

        Assert.Equal("operators", Operator(desired.ToTarget()).NamespaceSelector.MatchLabels["kubernetes.io/metadata.name"]);
    }

    /// <summary>
    /// Policies from older operator versions do not specify a namespace. The operator updates such a policy once and restarts no members.
    /// </summary>
    [Fact]
    public void Outdated_policy_is_updated_by_the_operator_but_not_by_a_CLI_command()
    {
        var before = EtcdTestStates.AtRest(For(Shop), Managed);
        var byOperator = For(Shop) with { OperatorNamespace = "operators" };

        var steps = RestoreTests.Steps(byOperator, before, out var after);

        Assert.IsType<EtcdStep.ApplyNetworkPolicy>(Assert.Single(steps));
        Assert.Equal("operators", after.NetworkPolicy!.OperatorNamespace);
        Assert.All([before, after], live => Assert.Empty(RestoreTests.Steps(For(Shop), live, out _)));
        Assert.Equal(
            "operators",
            Operator(For(Shop).GetEffectiveTarget(after)).NamespaceSelector.MatchLabels["kubernetes.io/metadata.name"]
        );
    }

    /// <summary>Each shard can run in its own namespace, and the first shard queries the clusters of all shards.</summary>
    [Fact]
    public void Policy_admits_operator_pods_from_all_namespaces_when_sharding_is_enabled()
    {
        var ofOne = EtcdTestStates.AtRest(For(Shop) with { OperatorNamespace = "operators" }, Managed);

        var steps = RestoreTests.Steps(For(Shop) with { OperatorNamespace = "" }, ofOne, out var after);

        Assert.IsType<EtcdStep.ApplyNetworkPolicy>(Assert.Single(steps));
        Assert.Null(Operator((For(Shop) with { OperatorNamespace = "" }).GetEffectiveTarget(after)).NamespaceSelector.MatchLabels);
    }

    private static V1NetworkPolicyPeer Operator(EtcdTarget desired) =>
        EtcdRendering
            .RenderNetworkPolicy(desired)
            .Spec.Ingress.SelectMany(rule => rule.FromProperty ?? [])
            .Single(peer => peer.PodSelector?.MatchLabels.ContainsKey("app.kubernetes.io/name") == true);

    private static (string Rule, string? Blocker) Rule(EtcdDesired desired, EtcdLive live)
    {
        var (decision, rule) = EtcdPlanner.Decide(desired, live, EtcdTestStates.Hashes);
        return (rule, decision.Blocker?.Rule);
    }

    private static EtcdDesired For(string clients)
    {
        var desired = EtcdTestStates.Desired(3);
        return desired with { Source = desired.Source with { BlobId = clients, Spec = desired.Spec with { Clients = clients } } };
    }
}
