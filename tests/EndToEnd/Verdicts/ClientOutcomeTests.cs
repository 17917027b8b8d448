using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>Compares the verdict on a setting or a password with the response that a client gets after the merge.</summary>
public sealed class ClientOutcomeTests
{
    private const string Namespace = "shop";
    private const string OldPassword = "first-password";
    private const string NewPassword = "second-password";

    private static readonly RepositoryFile NamespaceFile = new(
        "shop/namespace.yaml",
        $"apiVersion: v1\nkind: Namespace\nmetadata: {{name: {Namespace}}}\n",
        IsPrerequisite: true
    );

    private static readonly ClusterShape Etcd = new("etcd", Size: 3, Memory: 512, Volume: 1);
    private static readonly ClusterShape Valkey = new("valkey", Size: 1, Memory: 256, Volume: 1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GitHubFact]
    public async Task Removed_request_limit_is_at_risk_and_rejects_a_write_that_had_worked()
    {
        static RepositoryFile WithFlags(string flags) => WriteManifest(Etcd, $"options: {{extraFlags: {{{flags}}}}}");
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await VerdictRun.StartAsync(forge);
        await run.PrepareAsync([NamespaceFile, WithFlags("max-request-bytes: 2000000")]);
        await WaitForConvergenceAsync(run, Etcd, head: null);
        var put = $"{Binaries.Etcdctl(Binaries.Etcd(Binaries.Newer))} --endpoints=http://main-client.{Namespace}.svc:2379 put large";
        Task<ProgramRun.Result> WriteAsync() => run.Sandbox.Environment.RunAsync(["sh", "-c", $"head -c 1800000 /dev/zero | {put}"], Token);
        Assert.Equal("OK", (await WriteAsync()).Output.Trim());

        var raised = await run.ReviewAsync(Namespace, [WithFlags("max-request-bytes: 4000000")]);
        var removed = await run.ReviewAndMergeAsync(Namespace, [WithFlags("")], PlanCommands.None);
        await WaitForConvergenceAsync(run, Etcd, removed.Head);

        Assert.Contains("request is too large", (await WriteAsync()).Error, StringComparison.Ordinal);
        Assert.StartsWith("At risk: max-request-bytes", removed.Review.Headline, StringComparison.Ordinal);
        Assert.StartsWith("Safe:", raised.Review.Headline, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task New_password_in_a_Secret_is_an_outage_unless_the_current_one_keeps_working()
    {
        const string Kept = "No clusters are affected";
        var etcd = Etcd with { Size = 1 };
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await VerdictRun.StartAsync(forge);
        var etcdFile = WriteManifest(etcd, "tls: {}\n  auth: {users: [{name: patroni, roles: [root], password: {secret: patroni}}]}");

        // Validation rejects authentication on older releases.
        var (older, latest) = (Binaries.Etcd(Binaries.Newer), $"{Binaries.FindLatest("etcd")}");
        await run.PrepareAsync([
            NamespaceFile,
            WriteSecret("reports", $"password: {OldPassword}"),
            WriteSecret("patroni", $"password: {OldPassword}"),
            WriteManifest(Valkey, "auth: {users: [{name: reports, password: {secret: reports}, rules: '~* +@all'}]}"),
            new(etcdFile.Name, etcdFile.Text!.Replace(older, latest, StringComparison.Ordinal)),
        ]);
        await WaitForConvergenceAsync(run, Valkey, head: null);
        await WaitForConvergenceAsync(run, etcd, head: null);
        string[] login = ["-h", $"valkey-main.{Namespace}.svc", "--user", "reports", "--pass", OldPassword];
        Task<ProgramRun.Result> WriteAsync(CancellationToken cancellationToken) =>
            run.Sandbox.Environment.RunAsync([run.Sandbox.Environment.ValkeyCli!, .. login, "SET", "a", "b"], cancellationToken);
        Assert.Equal("OK", (await WriteAsync(Token)).Output.Trim());
        (string Secret, string Data, string Headline)[] edits =
        [
            ("patroni", $"password: {OldPassword}, host: db", Kept),
            ("reports", $"password: {NewPassword}, previous-password: {OldPassword}", Kept),
            ("patroni", $"password: {NewPassword}, previous-password: {OldPassword}", "Outage: the current password of user patroni"),
            ("patroni", "password: 'ENC[AES256_GCM,data:x]'", "Partly checked. No cluster manifest changes. Not checked: the effect"),
        ];
        foreach (var (secret, data, headline) in edits)
        {
            var pull = await run.ReviewAsync(Namespace, [WriteSecret(secret, data)]);
            Assert.StartsWith(headline, pull.Review.Headline, StringComparison.Ordinal);
            Assert.True(headline == Kept || pull.Review.Mentions("etcd/shop/main"), pull.Review.Text);
            AssertHidesPasswords(pull);
        }

        var merged = await run.ReviewAndMergeAsync(
            Namespace,
            [WriteSecret("reports", $"password: {NewPassword}")],
            PlanCommands.RevisionAndFolder
        );

        string[] verdicts = [merged.Review.Headline, .. merged.Plans.Select(plan => $"{plan.Json["verdict"]}")];
        Assert.All(verdicts, verdict => Assert.Contains("Outage: the current password of user reports", verdict, StringComparison.Ordinal));
        AssertHidesPasswords(merged);
        await run.Sandbox.Watchdog.PollAsync(
            "a rejected login",
            WriteAsync,
            result => result.Error.Contains("WRONGPASS", StringComparison.Ordinal),
            Token
        );
    }

    [GitHubFact]
    public async Task Removed_peer_is_at_risk_and_a_removed_previous_password_is_not_checked()
    {
        var alertmanager = new ClusterShape("alertmanager", Size: 2, Memory: 256, Volume: 1);
        await using var forge = await FakeGitHub.StartAsync();
        await using var run = await VerdictRun.StartAsync(forge);
        await run.PrepareAsync([
            NamespaceFile,
            WriteSecret("reports", $"password: {NewPassword}, previous-password: {OldPassword}"),
            WriteManifest(Valkey, "auth: {users: [{name: reports, password: {secret: reports}, rules: '~* +@all'}]}"),
            WriteManifest(alertmanager, "additionalPeers: ['127.0.0.1:9095']"),
        ]);
        await WaitForConvergenceAsync(run, Valkey, head: null);
        await WaitForConvergenceAsync(run, alertmanager, head: null);

        var peer = await run.ReviewAsync(Namespace, [WriteManifest(alertmanager, "")]);
        var password = await run.ReviewAsync(Namespace, [WriteSecret("reports", $"password: {NewPassword}")]);

        Assert.StartsWith("At risk: peer 127.0.0.1:9095 is removed", peer.Review.Headline, StringComparison.Ordinal);
        Assert.StartsWith("Partly checked", password.Review.Headline, StringComparison.Ordinal);
        Assert.True(password.Review.Mentions("still use the previous password"), password.Review.Text);
    }

    private static void AssertHidesPasswords(ReviewedPull pull)
    {
        var output = pull.Review.Text + string.Concat(pull.Plans.Select(plan => $"{plan.Json}"));
        foreach (var password in (string[])[OldPassword, NewPassword])
        {
            var bytes = Encoding.UTF8.GetBytes(password);
            string[] forms = [password, Convert.ToBase64String(bytes), Convert.ToHexString(SHA256.HashData(bytes))[..8]];
            Assert.All(forms, form => Assert.DoesNotContain(form, output, StringComparison.OrdinalIgnoreCase));
        }
    }

    private static RepositoryFile WriteManifest(ClusterShape shape, string fields) =>
        new($"{Namespace}/{shape.Kind}.yaml", $"{shape.WriteManifest(Namespace)}\n  {fields}\n");

    private static RepositoryFile WriteSecret(string name, string data) =>
        new(
            $"{Namespace}/{name}.yaml",
            $"apiVersion: v1\nkind: Secret\nmetadata: {{name: {name}, namespace: {Namespace}}}\nstringData: {{{data}}}\n",
            IsPrerequisite: true
        );

    private static Task<StatusFile> WaitForConvergenceAsync(VerdictRun run, ClusterShape shape, string? head) =>
        run.Sandbox.Watchdog.PollAsync(
            $"the convergence of {shape.Kind}",
            token => run.ReadStatusAsync($"{Namespace}/{shape.StatusFileName}", token),
            status => status.Phase == "Converged" && (head is null || status.Revision == head),
            Token
        );
}
