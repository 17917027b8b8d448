using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

/// <summary>
/// If a change disconnects clients, the plan must list the change, identify the affected clients and report an outage risk.
/// </summary>
public sealed class ClientEffectsTests
{
    private const string Shop = """{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"shop"}}}""";
    private const string ShopFront =
        """{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"shop"}},"podSelector":{"matchLabels":{"app":"front"}}}""";
    private const string Office = """{"ipBlock":{"cidr":"10.0.0.0/8"}}""";
    private const string Floor = """{"ipBlock":{"cidr":"10.1.0.0/16"}}""";
    private const string WithoutFloor = """{"ipBlock":{"cidr":"10.0.0.0/8","except":["10.1.0.0/16"]}}""";

    private static readonly EtcdTls Plain = new() { Clients = TlsMode.Disabled };
    private static readonly EtcdTls Either = new() { Clients = TlsMode.Allowed, SubjectAltNames = "etcd.example.com" };

    public static TheoryData<string?, string?, string?> Policies =>
        new()
        {
            { null, Shop, "all clients that are not listed in spec.networkPolicy.clients" },
            { Shop, null, null },
            { Shop, $"{Shop},{Office}", null },
            { $"{Shop},{Office}", Shop, "10.0.0.0/8" },
            { Shop, ShopFront, "all pods in namespaces with kubernetes.io/metadata.name=shop" },
            { ShopFront, Shop, null },
            { Office, Floor, "10.0.0.0/8" },
            { Floor, Office, null },
            { Office, WithoutFloor, "10.0.0.0/8" },
            { Floor, WithoutFloor, "10.1.0.0/16" },
            { WithoutFloor, Office, null },
        };

    [Theory]
    [MemberData(nameof(Policies))]
    public void Network_policy_change_lists_the_clients_that_lose_access(string? was, string? becomes, string? cutOff)
    {
        var steps = Plan(Allowing(was), Allowing(becomes));

        var step = Assert.Single(steps, step => step.Kind == "ApplyNetworkPolicy");
        Assert.Equal((false, cutOff is null ? RiskClass.None : RiskClass.Outage), (step.Minor, step.Risk));
        Assert.Matches(cutOff is null ? "^none:" : $"lose access: {Regex.Escape(cutOff)}$", step.ClientImpact);
    }

    [Theory]
    [InlineData("ClusterIP", "LoadBalancer", RiskClass.None, "none: clients outside Kubernetes")]
    [InlineData("LoadBalancer", "ClusterIP", RiskClass.Outage, "the load balancer is removed")]
    [InlineData("NodePort", "ClusterIP", RiskClass.Outage, "clients that connect through a node port")]
    public void Service_type_change_is_listed_with_its_risk_and_client_impact(string was, string becomes, RiskClass risk, string impact)
    {
        var steps = Plan(
            spec => spec with { Tls = new(), ClientService = new(was, "{}") },
            spec => spec with { Tls = new(), ClientService = new(becomes, "{}") }
        );

        var step = Assert.Single(steps, step => !step.Minor);
        Assert.Equal(($"update Service orders-client (type {becomes})", risk), (step.Sentence, step.Risk));
        Assert.StartsWith(impact, step.ClientImpact, StringComparison.Ordinal);
    }

    [Fact]
    public void TLS_change_lists_the_connections_that_will_be_rejected()
    {
        Assert.Contains("must use TLS and present a certificate", Refused(Either, new()), StringComparison.Ordinal);
        Assert.Contains("no longer connect with TLS", Refused(Either, Plain), StringComparison.Ordinal);
        Assert.Null(Refused(Plain, Either));
    }

    [Theory]
    [InlineData("etcd.example.com", null, true)]
    [InlineData("etcd.example.com", "*.example.com", false)]
    [InlineData("etcd.shop.example.com", "*.example.com", true)]
    [InlineData("192.0.2.10", "*.0.2.10", true)]
    public void Lost_certificate_name_is_an_outage_before_the_first_restart(string name, string? newName, bool isLost)
    {
        var plan = Forecast(
            spec => spec with { Tls = new() { SubjectAltNames = name } },
            spec =>
                spec with
                {
                    Tls = new() { SubjectAltNames = newName },
                    Version = new(3, 5, 30),
                }
        );

        var outage = $"outage: certificate verification fails for clients that connect to {name}, from the start of the change";
        Assert.Equal(isLost ? [outage] : [], plan.Effects.Select(effect => $"{effect}"));
        Assert.Contains(plan.Steps.TakeWhile(step => step.Minor), step => step.Kind == "IssueCertificate");
        Assert.Equal(3, plan.Summary.Restart);
    }

    private static string? Refused(EtcdTls was, EtcdTls becomes) =>
        Plan(spec => spec with { Tls = was }, spec => spec with { Tls = becomes })
            .Where(step => step.Risk == RiskClass.Outage)
            .Select(step => step.ClientImpact.Split("; ")[^1])
            .SingleOrDefault();

    private static Func<EtcdSpec, EtcdSpec> Allowing(string? peers) =>
        spec => spec with { Tls = new(), Clients = peers is null ? null : $"[{peers}]" };

    private static ImmutableArray<PlannedStep> Plan(Func<EtcdSpec, EtcdSpec> was, Func<EtcdSpec, EtcdSpec> becomes) =>
        Forecast(was, becomes).Steps;

    private static PlanForecast Forecast(Func<EtcdSpec, EtcdSpec> was, Func<EtcdSpec, EtcdSpec> becomes)
    {
        var nothing = EtcdTestStates.Nothing with { Certificates = new(), NetworkPolicy = new(null) };
        var live = EtcdTestStates.Until(Desired(was), nothing, _ => false, EtcdHashes.Rendered);
        return EtcdForecast.ComputePlan(Desired(becomes), live);
    }

    private static EtcdDesired Desired(Func<EtcdSpec, EtcdSpec> change)
    {
        var desired = EtcdTestStates.Desired(3);
        var spec = change(desired.Spec);
        return desired with { Source = desired.Source with { BlobId = EtcdSpecFields.Write(spec), Spec = spec } };
    }
}
