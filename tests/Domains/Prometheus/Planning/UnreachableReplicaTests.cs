using System.Net;
using GitOpsOperator.Domains.Prometheus.Reporting;
using GitOpsOperator.Reconcile.Status;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies what the status reports about replicas that the operator cannot query.</summary>
public sealed class UnreachableReplicaTests
{
    [Theory]
    [InlineData("serving", "unreachable", true, "ReplicasUnreachable")]
    [InlineData("unreachable", "unreachable", null, "ReplicasUnreachable")]
    [InlineData("down", "unreachable", null, "ReplicasDown")]
    [InlineData("down", "down", false, "ReplicasDown")]
    public async Task Ready_but_unreachable_replica_is_not_reported_as_down(string first, string second, bool? isReady, string reason)
    {
        var live = await RunningAsync(Desired());

        var report = Report(live.With(0, 0, replica => Change(replica, first)).With(0, 1, replica => Change(replica, second)));

        Assert.Equal(isReady, Find(report, "Ready").Status);
        Assert.Equal((true, reason), (Find(report, "Degraded").Status, Find(report, "Degraded").Reason));

        static ReplicaLive Change(ReplicaLive replica, string state) =>
            state == "serving" ? replica : replica with { Server = null, Ready = state == "unreachable" };
    }

    /// <summary>Basic authentication also fails the kubelet's probe, but a proxy may exempt the probe.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Status_names_the_HTTP_status_of_a_denial(bool isReady)
    {
        var live = (await RunningAsync(Desired())).With(0, 1, replica =>
            replica with
            {
                Server = null,
                Ready = isReady,
                IsUnreachable = isReady,
                DenialStatus = HttpStatusCode.Unauthorized,
            }
        );

        var report = Report(live);

        var decision = PrometheusPlanner.DecideNext(Desired(), live);
        var waiting = isReady ? decision.Blocker!.Reason : Assert.IsType<Decision<ServerStep>.Progress>(decision).Expected;
        Assert.All([report.Members[1].Detail, Find(report, "Degraded").Message, waiting], text =>
            Assert.Contains("HTTP 401", text, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("container", "istio-proxy", null, "Istio", "PeerAuthentication")]
    [InlineData("init", "istio-proxy", HttpStatusCode.Forbidden, "Istio", "AuthorizationPolicy")]
    [InlineData("annotation", "ambient.istio.io/redirection", null, "Istio", "PERMISSIVE for port 9090")]
    [InlineData("init", "linkerd-proxy", HttpStatusCode.Forbidden, "Linkerd", "all-unauthenticated")]
    [InlineData("container", "kuma-sidecar", null, "Kuma", "mutual TLS")]
    [InlineData("container", "istio-proxy", HttpStatusCode.Unauthorized, null, "spec.listenLocal")]
    [InlineData("container", "thanos-sidecar", HttpStatusCode.Forbidden, null, "spec.listenLocal")]
    [InlineData("container", "thanos-sidecar", null, null, "NetworkPolicy")]
    public async Task Blocker_names_the_likely_cause_and_its_fix(
        string location,
        string name,
        HttpStatusCode? denial,
        string? mesh,
        string fix
    )
    {
        var pod = new V1Pod
        {
            Metadata = new() { Name = "prometheus-main-1", NamespaceProperty = "monitoring" },
            Spec = new() { Containers = [new() { Name = "prometheus" }], InitContainers = [] },
            Status = new() { PodIP = "192.0.2.1" },
        };
        if (location == "annotation")
        {
            pod.SetAnnotation(name, "enabled");
        }
        else
        {
            (location == "init" ? pod.Spec.InitContainers : pod.Spec.Containers).Add(new() { Name = name });
        }

        var blocker = await BlockAsync(replica =>
            replica with
            {
                Address = PrometheusServer.Container.FindAddress(pod),
                DenialStatus = denial,
            }
        );

        Assert.Equal(mesh is not null, blocker.Reason.Contains($"{mesh} service mesh", StringComparison.Ordinal));
        Assert.Contains(fix, blocker.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Blocker_names_a_certificate_that_cannot_be_read()
    {
        const string Entry = "Secret monitoring/tls, key tls.crt";

        var blocker = await BlockAsync(replica =>
            replica with
            {
                Address = new(new("https://192.0.2.1:9090/"), "/tls.crt") { UnreadCertificate = Entry },
            }
        );

        Assert.Contains(Entry, blocker.Reason, StringComparison.Ordinal);
    }

    private static async Task<Blocker> BlockAsync(Func<ReplicaLive, ReplicaLive> change)
    {
        var live = (await RunningAsync(Desired())).With(0, 1, replica => change(replica) with { Server = null, IsUnreachable = true });
        var blocker = PrometheusPlanner.DecideNext(Desired(), live).Blocker;
        Assert.Equal(ReconcileBlockers.ReplicaUnreachable.Id, blocker?.Rule);
        return blocker!;
    }

    private static ClusterReport Report(PrometheusLive live) =>
        PrometheusReport.Create(Desired(), live, PrometheusPlanner.DecideNext(Desired(), live), null);

    private static Condition Find(ClusterReport report, string type) => report.Conditions.Single(condition => condition.Type == type);
}
