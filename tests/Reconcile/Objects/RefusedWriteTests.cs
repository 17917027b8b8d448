using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class RefusedWriteTests
{
    [Theory]
    [InlineData(404, "namespaces \\\"shop\\\" not found", "namespace-missing", "namespace shop does not exist")]
    [InlineData(
        403,
        "pods \\\"a\\\" is forbidden: exceeded quota: few",
        "write-forbidden",
        "403 pods \"a\" is forbidden: exceeded quota: few"
    )]
    [InlineData(400, "webhook denied:\\n\\n- no owner\\n- no team\\n", "write-refused", "400 webhook denied: - no owner - no team")]
    public void Rejected_write_becomes_a_blocker_with_a_reason_and_remediation(int code, string message, string rule, string reason)
    {
        var blocker = RefusedWrite.FindBlocker(Refused(code, message), "shop");
        Assert.Equal(rule, blocker?.Rule);
        Assert.EndsWith(reason, blocker!.Reason, StringComparison.Ordinal);
        Assert.NotEmpty(blocker.Remediation);
    }

    [Theory]
    [InlineData(
        422,
        "ValidatingAdmissionPolicy 'own' with binding 'own' denied request: the Secret a is not for these pods",
        "admission policy or webhook"
    )]
    [InlineData(403, "admission webhook \\\"own\\\" denied the request: no team", "admission policy or webhook")]
    [InlineData(403, "pods is forbidden: User \\\"a\\\" cannot create resource \\\"pods\\\"", "grant the permission")]
    [InlineData(403, "User \\\"a\\\" cannot impersonate resource \\\"serviceaccounts\\\"", "gitops-operator check --config")]
    [InlineData(422, "Pod \\\"a\\\" is invalid: spec.containers: Required value", "rejected field")]
    [InlineData(
        500,
        "failed to create typed patch object (a/b; apps/v1, Kind=StatefulSet): .spec: duplicate entries for key",
        "rejected field"
    )]
    public void Remediation_depends_on_the_cause_of_the_rejection(int code, string message, string remediation) =>
        Assert.Contains(remediation, RefusedWrite.FindBlocker(Refused(code, message), "shop")!.Remediation, StringComparison.Ordinal);

    [Fact]
    public void Failed_pass_reports_blocked_with_no_current_or_remaining_steps()
    {
        var report = new ClusterReport
        {
            Cluster = new("etcd", "shop", "orders"),
            Desired = "3 members",
            Phase = ClusterPhase.Progressing,
            Summary = "2/3 healthy",
            CurrentStep = "add orders-2",
            Remaining = ["add orders-2"],
            Conditions = [new("Ready", true, "Quorum", "yes"), new("Progressing", true, "Progressing", "A step is being taken")],
        }.WithFailure(Refused(500, "etcdserver: request timed out"));
        Assert.Equal((ClusterPhase.Blocked, null, 0), (report.Phase, report.CurrentStep, report.Remaining.Length));
        Assert.Equal([true, false], report.Conditions.Select(condition => condition.Status));
        Assert.Equal("pass-failed: Kubernetes refused to write: 500 etcdserver: request timed out", report.Activity);
    }

    internal static KubernetesCallException Refused(int code, string message) =>
        new(
            "write",
            new HttpOperationException("refused")
            {
                Response = new(new HttpResponseMessage((HttpStatusCode)code), $$"""{"message": "{{message}}"}"""),
            }
        );
}
