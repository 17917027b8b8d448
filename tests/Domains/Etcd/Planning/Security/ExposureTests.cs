using GitOpsOperator.Domains.Etcd.Planning.Lifecycle;
using GitOpsOperator.Domains.Etcd.Planning.Security;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.TestKit.Pods;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Security;

public sealed class ExposureTests
{
    private const string Tls = "tls: {}";
    private const string EitherTls = "tls: {client: {mode: Allowed}}";
    private const string NodePort = "clientService: {type: NodePort}";
    private const string Balancer = "clientService: {type: LoadBalancer}";
    private const string Ranges =
        "clientService: {type: LoadBalancer, annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: 10.0.0.0/8}}";
    private const string Internal = "clientService: {type: LoadBalancer, annotations: {networking.gke.io/load-balancer-type: Internal}}";
    private const string Listed = "networkPolicy: {clients: [{podSelector: {}}]}";

    private static readonly EtcdLive Empty = EtcdTestStates.Nothing with { Certificates = new(), NetworkPolicy = new(null) };
    private static readonly EtcdLive Denied = Empty with { Isolation = new(["{}"], "{}") };

    [Theory]
    [InlineData(Tls + ", auth: {users: [{name: client, roles: [root]}]}", Tls, "without authentication")]
    [InlineData(Tls, EitherTls, "without a credential")]
    [InlineData(Tls, "tls: {peer: {mode: Allowed}}", "replicate the data unencrypted")]
    [InlineData(Tls + ", " + Listed, Tls, "admits all sources")]
    [InlineData(Listed, "networkPolicy: {clients: [{namespaceSelector: {}}]}", "admits all pods in all namespaces")]
    [InlineData(Tls + ", " + Ranges, Tls + ", " + Balancer, "from other networks")]
    [InlineData(Tls + ", " + Internal, Tls + ", " + Balancer, "from other networks")]
    public void Removed_protection_is_at_risk(string before, string after, string exposure)
    {
        var plan = EtcdForecast.ComputePlan(Desire(after), Run(before));

        Assert.Equal(ReviewVerdict.AtRisk, GetVerdict(plan));
        Assert.Contains(exposure, plan.ListTexts(EffectKind.AtRisk)[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Tls, Tls + ", " + Balancer)]
    [InlineData(Listed, "networkPolicy: {clients: [{podSelector: {}}, {ipBlock: {cidr: 10.0.0.0/8}}]}")]
    [InlineData(Balancer, Balancer + ", grace: 30s")]
    [InlineData(Listed, "")]
    [InlineData("", Listed)]
    public void Harmless_change_is_safe(string before, string after) =>
        Assert.Equal(ReviewVerdict.Safe, GetVerdict(EtcdForecast.ComputePlan(Desire(after), Run(before))));

    [Theory]
    [InlineData(null, NodePort)]
    [InlineData("", Balancer)]
    [InlineData(Tls + ", " + Balancer, EitherTls + ", " + Balancer)]
    [InlineData(EitherTls, Tls + ", " + Balancer)]
    [InlineData(NodePort, Balancer)]
    [InlineData(Ranges, Balancer)]
    public void Publishing_without_a_credential_needs_an_approval(string? before, string after)
    {
        var live = before is null ? Empty : Run(before);

        var plan = EtcdForecast.ComputePlan(Desire(after), live);
        var approved = EtcdForecast.ComputePlan(Desire(after) with { Approvals = [plan.Stop!.Approval!] }, live);

        Assert.Equal(ReviewVerdict.NeedsApproval, GetVerdict(plan));
        Assert.Empty(plan.Steps);
        Assert.Null(approved.Stop);
        Assert.Equal(ReviewVerdict.AtRisk, GetVerdict(approved));
    }

    [Fact]
    public void Published_cluster_is_repaired_without_an_approval()
    {
        var plan = EtcdForecast.ComputePlan(Desire(Balancer), Run(Balancer).With(1, member => member.Wiped()));

        Assert.Null(plan.Stop);
        Assert.Equal([0, 2, 3], ((EtcdLive)plan.End!).Voters.Select(member => member.Index));
    }

    [Theory]
    [InlineData("", "needs-approval")]
    [InlineData(Balancer, null)]
    public void Lost_record_does_not_replace_the_approval(string before, string? rule)
    {
        var live = Run(before);
        var members = live.Members.Select(member => member with { Boot = member.Boot! with { Token = live.Record!.Incarnation } });
        var withoutRecord = live with { Record = null, Auth = AuthLive.Untouched, Members = [.. members] };

        Assert.Equal(rule, EtcdForecast.ComputePlan(Desire(Balancer), withoutRecord).Stop?.Rule);
    }

    [Fact]
    public void Ending_a_publication_does_not_count_as_irreversible()
    {
        var live = Run(Balancer);
        var end = (EtcdLive)EtcdForecast.ComputePlan(Desire(""), live).End!;

        Assert.Null(EtcdForecast.ComputeRevert(Desire(""), live, end)!.Stop);
    }

    [Theory]
    [InlineData(Listed, "")]
    [InlineData("", "podLabels: {tier: db}")]
    public void Change_that_leaves_clients_to_a_denying_policy_is_an_outage(string before, string after)
    {
        var selector = before == Listed ? "{}" : """{"matchLabels":{"tier":"db"}}""";
        var live = Run(before, Empty with { Isolation = new([selector], "{}") });

        var plan = EtcdForecast.ComputePlan(Desire(after), live);

        Assert.Equal(ReviewVerdict.Outage, GetVerdict(plan));
        Assert.Contains(plan.Effects, effect => effect.Text.Contains("lose access", StringComparison.Ordinal));
    }

    [Fact]
    public void Reverting_the_clients_of_a_released_cluster_admits_all_sources_again()
    {
        var released = RunReleased();
        var restricted = Run(Listed, released);

        Assert.Equal(ReviewVerdict.Outage, GetVerdict(EtcdForecast.ComputePlan(Desire(Listed), released)));
        Assert.Equal("2381", ListOpenPorts(restricted));
        Assert.Equal("2379 2381", ListOpenPorts(Run("", restricted with { Isolation = Observe(Render(restricted)) })));
    }

    [Theory]
    [InlineData(true, null, "2379 2381")]
    [InlineData(false, null, "2379 2381")]
    [InlineData(false, "true", "2379 2381")]
    [InlineData(false, "metrics", "2379")]
    public void Deleted_or_edited_policy_of_a_released_cluster_keeps_its_client_port_open(bool isDeleted, string? scope, string ports)
    {
        var released = RunReleased();
        var edited = Render(Run(Listed, released));
        edited.SetAnnotation("gitops-operator.dev/follows-namespace", scope);

        var live = released with { Isolation = Observe(isDeleted ? null : edited) };

        Assert.Equal(ports, ListOpenPorts(live));
        var spec = Desire("").Spec;
        var condition = Assert.Single(
            live.Isolation.ReportOpenPorts("orders-members", ExposureRules.GetProtections(spec, live), spec.Pods, hasMetrics: true)
        );
        Assert.Equal(scope != "metrics", condition.Message.Contains("separate NetworkPolicy", StringComparison.Ordinal));
    }

    [Fact]
    public void Removing_the_annotation_opens_no_port_of_a_new_cluster()
    {
        var live = Run("", Denied);

        Assert.Equal("", ListOpenPorts(live with { Isolation = Observe(new()) }));
    }

    [Theory]
    [InlineData(true, "2379 2381")]
    [InlineData(false, "")]
    public void Restored_or_rebuilt_record_keeps_the_open_ports(bool isReleased, string ports)
    {
        var live = isReleased ? RunReleased() : Run("", Denied);
        var members = live.Members.Select(member => member with { Boot = member.Boot! with { Token = live.Record!.Incarnation } });
        var withoutRecord = live with { Record = null, Auth = AuthLive.Untouched, Members = [.. members] };
        var context = EtcdPlanner.CreateContext(Desire(""), live);

        var successor = BootstrapRules.CreateInitialRecord(context, Desire("").Source, "successor", new(3), formerVolumes: null);

        Assert.Equal(ports, ListOpenPorts(live with { Record = successor }));
        Assert.Equal(ports, ListOpenPorts(Run("", withoutRecord with { Isolation = Observe(Render(live)) })));
    }

    [Fact]
    public void Approval_stays_valid_if_a_default_deny_is_applied_first()
    {
        var approval = EtcdForecast.ComputePlan(Desire(Balancer), Empty).Stop!.Approval!;

        Assert.Null(EtcdForecast.ComputePlan(Desire(Balancer) with { Approvals = [approval] }, Denied).Stop);
    }

    [Fact]
    public void Only_a_new_cluster_that_admits_no_client_gets_a_warning()
    {
        static bool Warns(string fields, EtcdLive live) =>
            EtcdForecast
                .ComputePlan(Desire(fields), live)
                .Warnings.Any(text => text.Contains("admits no client", StringComparison.Ordinal));

        Assert.True(Warns("", Denied));
        Assert.False(Warns("", Empty));
        Assert.False(Warns(Listed, Denied));
        Assert.False(Warns("grace: 30s", Run("", Denied)));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(EitherTls, false)]
    [InlineData(Tls, true)]
    [InlineData(NodePort, true)]
    [InlineData("networkPolicy: {clients: [{podSelector: {}}, {namespaceSelector: {}}]}", true)]
    public void New_cluster_admits_other_namespaces_only_with_a_credential_or_on_request(string fields, bool admitsOthers)
    {
        var policy = Render(Run(fields));

        Assert.Equal(admitsOthers, policy.Admits(2379, "other"));
        Assert.True(policy.Admits(2379, policy.Namespace()));
        Assert.True(policy.Admits(2379, "operator", ("app.kubernetes.io/name", "gitops-operator")));
        Assert.True(policy.Admits(2381, "monitoring"));
        Assert.False(policy.Admits(2380, policy.Namespace()));
    }

    [Fact]
    public void Other_namespaces_are_admitted_only_after_every_member_requires_a_certificate()
    {
        var plan = EtcdForecast.ComputePlan(Desire(Tls), Run(EitherTls));
        var unprotectedStates = plan
            .Trace.Select(entry => (EtcdLive)entry.Before)
            .Where(live => live.Members.Any(member => member.StatefulSet is { ClientTlsMode: not TlsMode.Required }))
            .ToList();

        Assert.NotEmpty(unprotectedStates);
        Assert.All(unprotectedStates, live => Assert.False(Render(live).Admits(2379, "other")));
        Assert.True(Render((EtcdLive)plan.End!).Admits(2379, "other"));
        Assert.Empty(plan.ListTexts(EffectKind.AtRisk));
    }

    [Fact]
    public void Running_cluster_keeps_its_clients_without_a_credential_and_reports_it()
    {
        var live = Run(EitherTls, Run(Tls));

        Assert.True(Render(live).Admits(2379, "other"));
        Assert.Contains("spec.networkPolicy.clients", FindIsolated(EitherTls, live)?.Message, StringComparison.Ordinal);
        Assert.Null(FindIsolated(Listed, Run(Listed, Run(EitherTls, live))));
        Assert.Equal("OwnNamespace", FindIsolated("", Run(""))?.Reason);
        Assert.Null(FindIsolated(Tls, Run(Tls)));
    }

    [Fact]
    public void Enabling_network_policies_cuts_off_no_client_of_a_running_cluster()
    {
        var live = Run("", Empty with { NetworkPolicy = null });

        Assert.True(Render(Run("", live with { NetworkPolicy = new(null) })).Admits(2379, "other"));
    }

    [Fact]
    public void Restored_or_rebuilt_record_keeps_other_namespaces_out()
    {
        var live = Run("");
        var members = live.Members.Select(member => member with { Boot = member.Boot! with { Token = live.Record!.Incarnation } });
        var isolation = NamespaceIsolation.Observe([], Render(live), []);
        var withoutRecord = live with { Record = null, Auth = AuthLive.Untouched, Members = [.. members], Isolation = isolation };
        var context = EtcdPlanner.CreateContext(Desire(""), live);

        var successor = BootstrapRules.CreateInitialRecord(context, Desire("").Source, "successor", new(3), formerVolumes: null);

        Assert.Equal("2381", ListOpenPorts(live with { Record = successor }));
        Assert.Equal("2381", ListOpenPorts(Run("", withoutRecord)));
    }

    [Fact]
    public void Import_opens_no_port_in_a_denying_namespace()
    {
        var target = Desire("").ToTarget() with { HasForeignPeers = true, Isolation = NamespaceIsolation.None with { Selectors = ["{}"] } };

        Assert.All(EtcdRendering.RenderNetworkPolicy(target).Spec.Ingress, rule => Assert.NotEmpty(rule.FromProperty));
    }

    private static Condition? FindIsolated(string fields, EtcdLive live) =>
        EtcdReport
            .Create(Desire(fields), live, new Decision<EtcdStep>.Converged(), note: null)
            .Conditions.SingleOrDefault(condition => condition.Type == "Isolated");

    private static EtcdLive RunReleased()
    {
        var live = Run("");
        var record = live.Record! with { FollowsNamespace = false, IsNamespaceOnly = false };
        return Run("", live with { Record = record, Isolation = Denied.Isolation });
    }

    private static NamespaceIsolation Observe(V1NetworkPolicy? ownPolicy) => NamespaceIsolation.Observe([new()], ownPolicy, []);

    private static V1NetworkPolicy Render(EtcdLive live) => EtcdRendering.RenderNetworkPolicy(Desire("").GetEffectiveTarget(live));

    private static string ListOpenPorts(EtcdLive live) =>
        string.Join(' ', Render(live).Spec.Ingress.Where(rule => rule.FromProperty is null).Select(rule => rule.Ports[0].Port.Value));

    private static ReviewVerdict GetVerdict(PlanForecast plan) =>
        new ClusterReview(plan.Cluster, ManifestChangeKind.Changed, [], new PlanDraft(plan, []).Conclude()).Verdict;

    private static EtcdLive Run(string fields, EtcdLive? start = null)
    {
        var desired = Desire(fields);
        var approval = ExposureRules.GetProtections(desired.Spec, Empty).ComputeApprovalDigest(desired.Cluster);
        return EtcdTestStates.Until(desired with { Approvals = [approval] }, start ?? Empty, _ => false, EtcdHashes.Rendered);
    }

    private static EtcdDesired Desire(string fields)
    {
        var text = $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}, {{fields}} }
            """;
        var state = new ManifestReader([new EtcdClusterKind()]).Read([
            new("orders.yaml", "blob", System.Text.Encoding.UTF8.GetBytes(text)),
        ]);
        return EtcdTestStates.Desired(3).Changed(_ => ((EtcdClusterManifest)Assert.Single(state.Manifests)).Spec);
    }
}
