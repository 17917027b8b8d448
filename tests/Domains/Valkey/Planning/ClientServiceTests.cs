using GitOpsOperator.Domains.Valkey.Rendering;
using k8s.Models;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class ClientServiceTests
{
    private static readonly ValkeyDesired Named = Desire("clientService: {additionalName: redis}");
    private static readonly ApplyObject ApplyAdditional = new(ObjectId.AdditionalService);

    [Theory]
    [InlineData("{additionalName: valkey-carts}", "already has a Service")]
    [InlineData("{additionalName: valkey-carts-peers}", "already has a Service")]
    [InlineData("{additionalName: redis.shop}", "not a valid Service name")]
    [InlineData("{additionalName: redis, replicasName: redis}", "already has a Service")]
    [InlineData("{replicasName: valkey-carts}", "already has a Service")]
    [InlineData("{type: ExternalName}", "not a supported Service type")]
    public void Invalid_setting_names_its_reason(string value, string reason) =>
        Assert.Contains(
            reason,
            Assert.Single(Read($"clientService: {value}", "storage: {size: 8Gi}").Findings).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("*.example.com", false)]
    [InlineData("shop.example.com", true)]
    public void Replaced_certificate_name_is_an_outage_unless_a_wildcard_covers_it(string newName, bool isOutage)
    {
        var before = Desire("tls: {subjectAltNames: [carts.example.com]}");

        var plan = ComputePlan(Desire($"tls: {{subjectAltNames: ['{newName}']}}"), Converge(before, new(before.Cluster)));

        Assert.Equal(isOutage, plan.Effects.Any(effect => effect.Text.Contains("connect to carts.example.com", StringComparison.Ordinal)));
    }

    [Fact]
    public void Taken_name_is_reported_and_used_when_it_is_free()
    {
        var taken = Converge(Named, new(Named.Cluster) { TakenServiceNames = ["redis"] });

        var report = ValkeyReport.Create(Named, taken, Named.Decide(taken), note: null);

        Assert.DoesNotContain(ObjectId.AdditionalService, taken.Objects.Keys);
        Assert.Contains(report.Conditions, condition => condition.Reason == "NameTaken");
        Assert.Contains(ComputePlan(Named, taken).Warnings, warning => warning.Contains("another owner", StringComparison.Ordinal));
        Assert.Contains(new FailOver(2), Simulate(Named, LosePrimary(taken)).Actions);
        Assert.Equal([ApplyAdditional], Simulate(Named, taken with { TakenServiceNames = [] }).Actions);
    }

    [Fact]
    public void Additional_Service_moves_with_a_failover_or_is_repaired_afterwards()
    {
        var failedOver = Simulate(Named, LosePrimary(Converge(Named)));

        Assert.Equal(2, failedOver.End.AdditionalRouted);
        Assert.DoesNotContain(ApplyAdditional, failedOver.Actions);
        Assert.Contains(ApplyAdditional, Simulate(Named, failedOver.End with { AdditionalRouted = 0 }).Actions);
    }

    [Theory]
    [InlineData("{additionalName: cache}", "delete Service/redis,apply Service/cache")]
    [InlineData("{}", "delete Service/redis")]
    public void Previous_name_is_deleted_without_a_restart(string value, string steps)
    {
        var plan = ComputePlan(Desire($"clientService: {value}"), Converge(Named));

        Assert.Equal(
            steps,
            string.Join(
                ',',
                plan.Steps.Select(step => step.Sentence).Where(sentence => !sentence.Contains("record", StringComparison.Ordinal))
            )
        );
    }

    [Fact]
    public void New_name_is_added_to_the_certificate()
    {
        var forecast = Simulate(Desire("tls: {}", "clientService: {additionalName: redis}"), Converge(Desire("tls: {}")));

        Assert.Contains(new ApplyObject(new(ObjectType.Certificate)), forecast.Actions);
        Assert.Contains("redis.default.svc.cluster.local", forecast.End.Record!.Spec.Tls!.ListCertificateNames(forecast.End.Names));
    }

    [Theory]
    [InlineData("*", "LoadBalancer")]
    [InlineData("NodePort", "ClusterIP")]
    public void Service_gets_only_a_type_that_the_policy_allows(string allowedType, string type)
    {
        var desired = Desire("clientService: {type: LoadBalancer, annotations: {example.com/internal: 'true'}}");
        desired = desired with { Manifest = desired.Manifest with { Policy = new() { OpenServices = [allowedType] } } };

        var service = (V1Service)
            new ValkeyRendering(desired, desired.CreateRecord()).Render(new(ObjectType.ClientService), 0, existing: null);

        Assert.Equal(type, service.Spec.Type);
        Assert.Equal("true", service.GetAnnotation("example.com/internal"));
    }

    [Fact]
    public void Plan_warns_about_a_removed_load_balancer()
    {
        var live = Converge(Desire("clientService: {type: LoadBalancer}"));

        Assert.Contains(new ApplyObject(new(ObjectType.ClientService)), Simulate(Desire(), live).Actions);
        Assert.Contains(
            "the load balancer is removed, so clients that use it lose access",
            ComputePlan(Desire(), live).ListTexts(EffectKind.Outage)
        );
    }
}
