using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Users;

/// <summary>Runs the real observer, planner and steps through the life of a password.</summary>
[Tier(Tier.Long)]
public sealed class PasswordSimulationTests
{
    private const string User = "patroni";
    private const string Secret = "patroni-etcd";
    private const string Password = $"password: {{secret: {Secret}}}";

    [Fact]
    public void Password_follows_the_Secret_and_is_never_disclosed()
    {
        using var day = new SimulatedScenario(seed: 1);
        Store(day, "hunter-1");
        Commit(day, Password);
        Assert.Equal(("hunter-1", "OU=patroni"), (day.Etcd.FindPassword(User), ReadSubject(day)));

        var revision = day.Etcd.Auth.Revision;
        day.Restart();
        Wait(day);
        Assert.Equal(revision, day.Etcd.Auth.Revision);

        day.Forget();
        Store(day, "hunter-2");
        day.Restart();
        Wait(day);
        Assert.Equal("hunter-2", day.Etcd.FindPassword(User));

        day.Happen("the Secret is deleted", () => day.DeleteSecret(Secret));
        Wait(day, "password-unusable");
        Assert.Equal("hunter-2", day.Etcd.FindPassword(User));

        Store(day, "hunter-3");
        Wait(day);
        Assert.Equal("hunter-3", day.Etcd.FindPassword(User));

        Commit(day, "");
        Assert.Equal((null, "CN=patroni"), (day.Etcd.FindPassword(User), ReadSubject(day)));

        Commit(day, Password);
        Assert.Equal(("hunter-3", "OU=patroni"), (day.Etcd.FindPassword(User), ReadSubject(day)));
    }

    [Theory]
    [InlineData(Password, "hunter-2")]
    [InlineData("", null)]
    public void Password_from_a_restored_snapshot_is_replaced(string password, string? expected)
    {
        using var day = new SimulatedScenario(seed: 1);

        // The operator takes a snapshot before the version change.
        Store(day, "hunter-1");
        Commit(day, Password, "version: 3.5.32");
        Commit(day, Password);
        Store(day, "hunter-2");
        var original = day.Kubernetes.Record!.ClusterId;

        const string Restore = "version: 3.5.33, restore: {file: snapshot-1.db}";
        Commit(day, password, Restore, blocker: "needs-approval");
        Commit(day, password, Restore, $"annotations: {{{ClusterManifest.ApprovalAnnotation}: '{day.Report!.Blocker!.Approval}'}}");

        Assert.NotEqual(original, day.Kubernetes.Record!.ClusterId);
        Assert.Equal(expected, day.Etcd.FindPassword(User));
    }

    private static string ReadSubject(SimulatedScenario day)
    {
        var pem = Encoding.UTF8.GetString(day.Secret(day.Names.GetUserSecretName(User))!.Data["tls.crt"]);
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.Subject;
    }

    private static void Store(SimulatedScenario day, string password) =>
        day.Happen("the Secret changes", () => day.PutSecret(Secret, ("password", password)));

    private static void Commit(
        SimulatedScenario day,
        string password,
        string fields = "version: 3.5.33",
        string metadata = "",
        string? blocker = null
    )
    {
        day.Commit(
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders, {{metadata}} }
            spec: {size: 1, storage: {size: 1Gi}, tls: {}, {{fields}}, auth: {users: [{name: patroni, roles: [root], {{password}} }]} }
            """
        );
        Assert.Null(day.ValidationError);
        Wait(day, blocker);
    }

    private static void Wait(SimulatedScenario day, string? blocker = null)
    {
        for (var second = 0; second < 600 && day.Broken is null && (second < 40 || !day.IsAtRest); second++)
        {
            day.Advance();
        }

        Assert.True(day.Broken is null && day.Report!.Blocker?.Rule == blocker, day.Broken ?? day.Transcript);
        Assert.Equal(blocker is null, day.HasConverged);

        // The facts of a plan contain the manifest, the record and the observation. Recordings store the same facts.
        day.NotePlan();
        Assert.DoesNotContain("hunter", JsonSerializer.Serialize(day.LastPlan!.Value.Facts) + day.Transcript, StringComparison.Ordinal);
    }
}
