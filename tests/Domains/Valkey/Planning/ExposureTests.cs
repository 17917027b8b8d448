using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class ExposureTests
{
    private const string Plain = "size: 3";
    private const string NoPassword = "auth: {defaultUser: {mode: NoPassword}}";
    private const string Balancer = "clientService: {type: LoadBalancer}";
    private const string Listed = "networkPolicy: {clients: [{podSelector: {}}]}";

    private static readonly ValkeyDesired Published = Desire(NoPassword, Balancer);
    private static readonly ValkeyLive Denied = new(Published.Cluster) { Isolation = new(["{}"], "{}") };

    [Theory]
    [InlineData(Plain, NoPassword, "clients can access the data without a credential")]
    [InlineData("tls: {}", "tls: {client: {mode: Allowed}}", "clients can send and receive data unencrypted")]
    [InlineData(Listed, Plain, "the NetworkPolicy admits all sources")]
    public void Removed_protection_is_at_risk(string before, string after, string exposure) =>
        Assert.Equal([exposure], ComputePlan(Desire(after), Converge(Desire(before))).ListTexts(EffectKind.AtRisk));

    [Fact]
    public void Publishing_with_a_password_has_no_effect()
    {
        var plan = ComputePlan(Desire(Balancer), Converge(Desire()));

        Assert.Null(plan.Stop);
        Assert.Empty(plan.Effects);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(NoPassword)]
    [InlineData(Balancer)]
    public void Publishing_without_a_password_needs_an_approval(string? before)
    {
        var live = before is null ? new(Published.Cluster) : Converge(Desire(before));

        var plan = ComputePlan(Published, live);

        Assert.Equal("needs-approval", plan.Stop?.Rule);
        Assert.Empty(plan.Steps);
        Assert.Equal(Published.Spec, Converge(Published.Approve(plan.Stop!.Approval!), live).Record!.Spec);
    }

    [Fact]
    public void Published_cluster_needs_no_approval_to_fail_over_to_grow_or_to_be_protected()
    {
        var live = Converge(Published.Approve(PublicationApproval.Compute(Published.Cluster, "LoadBalancer")));

        Assert.Contains(new FailOver(2), Simulate(Published, LosePrimary(live)).Actions);
        Assert.Null(ComputePlan(Desire(NoPassword, Balancer, "size: 4"), live).Stop);
        Assert.Null(ComputeRevert(Desire(Balancer), live, Converge(Desire(Balancer), live))!.Stop);
    }

    [Fact]
    public void Reverting_the_clients_of_a_released_cluster_admits_all_sources_again()
    {
        var live = Converge(Desire(Listed), Denied);
        var released = live with { Record = live.Record! with { FollowsNamespace = false } };

        Assert.Equal("at risk: the NetworkPolicy admits all sources", $"{Assert.Single(ComputePlan(Desire(), released).Effects)}");
    }

    [Fact]
    public void Approval_stays_valid_if_a_default_deny_is_applied_first()
    {
        var approval = ComputePlan(Published, new(Published.Cluster)).Stop!.Approval!;

        var plan = ComputePlan(Published.Approve(approval), Denied);

        Assert.Null(plan.Stop);
        Assert.Contains(plan.Warnings, warning => warning.Contains("admits no client", StringComparison.Ordinal));
    }

    [Fact]
    public void Removing_the_clients_in_a_denying_namespace_is_an_outage()
    {
        var live = Converge(Desire(Listed)) with { Isolation = new(["{}"], "{}") };

        var effect = Assert.Single(ComputePlan(Desire(), live).Effects);

        Assert.Equal("outage: these clients lose access: all pods in the cluster's namespace", $"{effect}");
    }
}
