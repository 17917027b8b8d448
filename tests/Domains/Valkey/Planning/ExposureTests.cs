using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.TestKit.Pods;
using k8s.Models;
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

    [Theory]
    [InlineData(NoPassword, Plain, false)]
    [InlineData(NoPassword, "networkPolicy: {clients: [{podSelector: {}}, {namespaceSelector: {}}]}", true)]
    [InlineData(NoPassword, Balancer, true)]
    [InlineData("auth: {}", Plain, true)]
    public void New_cluster_admits_other_namespaces_only_with_a_password_or_on_request(string auth, string field, bool admitsOthers)
    {
        var desired = Desire(auth, field, "metrics: {}").Approve(PublicationApproval.Compute(Published.Cluster, "LoadBalancer"));

        var policy = RenderPolicy(Converge(desired));

        Assert.Equal(admitsOthers, policy.Admits(6379, "other"));
        Assert.True(policy.Admits(6379, policy.Namespace()));
        Assert.True(policy.Admits(6379, "operator", ("app.kubernetes.io/name", "gitops-operator")));
        Assert.True(policy.Admits(9121, "monitoring"));
    }

    [Fact]
    public void Other_namespaces_are_admitted_only_after_every_member_requires_the_password()
    {
        var plan = ComputePlan(Desire(), Converge(Desire(NoPassword)));
        var statesUntilLastUpdate = plan.Trace.Reverse().SkipWhile(entry => entry.Step is not ApplyAccess).ToList();

        Assert.NotEmpty(statesUntilLastUpdate);
        Assert.All(statesUntilLastUpdate, entry => Assert.False(RenderPolicy((ValkeyLive)entry.Before).Admits(6379, "other")));
        Assert.True(RenderPolicy((ValkeyLive)plan.End!).Admits(6379, "other"));
        Assert.Empty(plan.ListTexts(EffectKind.AtRisk));
    }

    [Fact]
    public void Running_cluster_keeps_its_clients_without_a_password_and_reports_it()
    {
        var live = Converge(Desire(NoPassword), Converge(Desire()));

        Assert.True(RenderPolicy(live).Admits(6379, "other"));
        Assert.True(IsReportedOpen(live));
        Assert.False(IsReportedOpen(Converge(Desire(NoPassword))));
        Assert.False(IsReportedOpen(Converge(Desire())));
    }

    [Fact]
    public void Plan_and_status_of_a_closed_cluster_explain_how_to_admit_other_namespaces()
    {
        var plan = ComputePlan(Desire(NoPassword), new(Published.Cluster));

        Assert.Contains(plan.Warnings, warning => warning.Contains("only its own namespace", StringComparison.Ordinal));
        Assert.Equal("OwnNamespace", FindIsolated((ValkeyLive)plan.End!)?.Reason);
        Assert.Null(FindIsolated(Converge(Desire(NoPassword, Listed))));
    }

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

    private static V1NetworkPolicy RenderPolicy(ValkeyLive live) =>
        (V1NetworkPolicy)
            new ValkeyRendering(Desire(), live.Record!, live.Isolation).Render(new(ObjectType.NetworkPolicy), live.Routed, null);

    private static bool IsReportedOpen(ValkeyLive live) => FindIsolated(live) is { Status: false };

    private static Condition? FindIsolated(ValkeyLive live) =>
        ValkeyReport
            .Create(Desire(), live, new Decision<ValkeyStep>.Converged(), null)
            .Conditions.SingleOrDefault(condition => condition.Type == "Isolated");
}
