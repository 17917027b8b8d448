using GitOpsOperator.Specs.Findings;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class TlsTests
{
    private static readonly ValkeyDesired Plaintext = Desire();
    private static readonly ValkeyDesired Allowed = Desire("tls: {client: {mode: Allowed}}");
    private static readonly ValkeyDesired Required = Desire("tls: {}");

    [Fact]
    public void Switch_that_would_cut_off_clients_is_refused()
    {
        var halfway = RunUntil<SwitchOver>(Allowed, Converge(Plaintext));

        Assert.Equal(ReconcileBlockers.ClientsCutOff, Simulate(Required, Converge(Plaintext)).Stop?.Kind);
        Assert.Equal(ReconcileBlockers.ClientsCutOff, Simulate(Plaintext, Converge(Required)).Stop?.Kind);
        Assert.Equal(ReconcileBlockers.ClientsCutOff, Simulate(Required, halfway).Stop?.Kind);
        Assert.Null(Simulate(Plaintext, halfway).Stop);
        Assert.Equal(ReconcileBlockers.ClientsCutOff, Simulate(Required, RunUntil<RestartMember>(Plaintext, Converge(Allowed))).Stop?.Kind);
    }

    [Fact]
    public void Allowed_mode_encrypts_every_link_after_one_rollout()
    {
        var forecast = Simulate(Allowed, Converge(Plaintext));

        Assert.Equal(3, forecast.Actions.OfType<RestartMember>().Count());
        Assert.All(forecast.End.Replicas, replica => Assert.True(replica.Server!.HasTlsLink));
        Assert.Null(Simulate(Required, forecast.End).Stop);
    }

    [Fact]
    public void Due_certificate_is_replaced_without_a_restart()
    {
        var live = Converge(Required) with { Certificate = new(Stored: null) { IsOutdated = true } };

        Assert.Equal(new ApplyObject(new(ObjectType.Certificate)), Assert.Single(Simulate(Required, live).Actions));
    }

    [Fact]
    public void Expired_certificate_is_an_outage()
    {
        var info = new ServerInfo("run_id:a\r\nrole:master\r\ntls_server_cert_serial:4F\r\ntls_server_cert_expires_in_seconds:0");
        var isExpired = info.ToState(new(Required.Cluster), memberIndex: 0, import: null).HasExpiredCertificate;
        var live = Converge(Required).WithServer(0, server => server with { HasExpiredCertificate = isExpired });

        Assert.Equal("CertificateExpired", ValkeyReport.Create(Required, live, Required.Decide(live), note: null).Outage?.Reason);
    }

    [Fact]
    public void Lost_CA_is_replaced_only_after_its_certificate_is_deleted()
    {
        var live = Converge(Required);
        live = live with { Objects = live.Objects.Remove(new(ObjectType.Authority)) };

        Assert.Equal(
            ValkeyBlockers.Certificate,
            Simulate(Required, live with { Certificate = new(Stored: null) { HasGeneratedCa = true } }).Stop?.Kind
        );
        Assert.Null(Simulate(Required, live with { Objects = live.Objects.Remove(new(ObjectType.Certificate)) }).Stop);
    }

    [Theory]
    [InlineData("tls: {certificates: {memberSecret: own}, duration: 30d}", "only to certificates that the operator issues")]
    [InlineData("tls: {certificates: {memberSecret: own}, rotate: today}", "only to certificates that the operator issues")]
    [InlineData("tls: {subjectAltNames: ['a b']}", "neither a DNS name")]
    [InlineData("tls: {client: {mode: Disabled}}", "remove spec.tls")]
    [InlineData("storage: {size: 9Gi, persistence: false}", "needs no PVC")]
    [InlineData("config: {appendonly: no}", "persistence: false")]
    public void Contradiction_is_refused_with_its_fix(string field, string fix) =>
        Assert.Contains(Read(field).Findings, finding =>
            finding.Severity == FindingSeverity.Error && finding.Message.Contains(fix, StringComparison.Ordinal)
        );

    [Fact]
    public void Suspended_cluster_gets_only_its_certificate_renewed()
    {
        var live = Converge(Required) with { Certificate = new(Stored: null) { IsOutdated = true } };

        var forecast = Simulate(Desire("tls: {}", "suspend: true", "size: 4"), live);

        Assert.Equal([new ApplyObject(new(ObjectType.Certificate))], forecast.Actions);
        Assert.Equal(ValkeyBlockers.Suspended, forecast.Stop?.Kind);
    }

    [Fact]
    public void Plan_counts_the_clients_on_the_port_that_closes()
    {
        var live = Converge(Desire("tls: {client: {mode: Allowed}}")).WithServer(0, server => server with { ClientCounts = (2, 0) });

        Assert.Contains(
            "this change closes port 6379, on which the primary still has 2 client connections",
            ComputePlan(Required, live).ListTexts(EffectKind.Outage)
        );
        Assert.Equal(["this change closes port 6380"], ComputePlan(Desire(), live).ListTexts(EffectKind.Outage));
    }
}
