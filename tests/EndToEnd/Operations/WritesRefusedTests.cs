using System.Globalization;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Tests failures in which all members run but clients cannot write. The operator must report each failure in Git, and the cluster must
/// recover automatically or after the user fixes the cause.
/// </summary>
public sealed class WritesRefusedTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Corruption_full_quota_and_enabled_auth_are_reported_and_resolved()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.CommitAsync(3, Binaries.Etcd(Binaries.Newer), Token, "  options: {quotaBackendBytes: 16Mi}");
        await run.UntilAsync("three members", status => status is { Phase: "Converged", HealthyVoters: 3 }, Token);

        // Simulate the CORRUPT alarm that etcd raises when a member's data differs from its peers' data.
        var corrupt = (await run.MembersAsync(Token)).Single(member => member.Name == "orders-1");
        await run.RaiseAlarmAsync("orders-0", ulong.Parse(corrupt.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture), Token);
        var replaced = await run.UntilAsync(
            "another member in its place",
            status => status is { Phase: "Converged", HealthyVoters: 3 } && status.Members.All(member => member.Name != "orders-1"),
            Token
        );
        Assert.Contains(replaced.Members, member => member.Name == "orders-3");
        await run.EtcdctlAsync(["put", "after", "the alarm"], Token);

        Assert.True(await FillAsync(run) > 0, "room that nobody needed was not given back");
        var full = await run.UntilAsync("a full quota", status => status.Blocked is { Rule: "no-space" }, Token);
        Assert.Equal(("False", "True"), (Condition(full, "Ready"), Condition(full, "Degraded")));
        await run.EtcdctlAsync(["del", "--prefix", "large-"], Token);
        await run.UntilAsync("room by fewer data", status => status is { Phase: "Converged", HealthyVoters: 3 }, Token);

        await FillAsync(run);
        await run.UntilAsync("a full quota again", status => status.Blocked is { Rule: "no-space" }, Token);
        await run.CommitAsync(3, Binaries.Etcd(Binaries.Newer), Token, "  options: {quotaBackendBytes: 64Mi}");
        await run.UntilAsync("room again", status => status is { Phase: "Converged", HealthyVoters: 3 }, Token);
        await run.EtcdctlAsync(["put", "after", "the quota"], Token);

        await run.EtcdctlAsync(["user", "add", "root:secret"], Token);
        await run.EtcdctlAsync(["user", "grant-role", "root", "root"], Token);
        await run.EtcdctlAsync(["auth", "enable"], Token);
        var closed = await run.UntilAsync("authentication", status => status.Blocked is { Rule: "authentication-enabled" }, Token);
        Assert.Equal("True", Condition(closed, "Ready"));
        await run.FollowAsync("authentication off", Token, "ROOT_PASSWORD=secret");
        await run.UntilAsync("an open etcd", status => status is { Phase: "Converged", HealthyVoters: 3 }, Token);
        Assert.Equal("the quota", (await run.EtcdctlAsync(["get", "after", "--print-value-only"], Token)).Trim());
        await run.KeptItsPlansAsync(Token);
    }

    /// <summary>The client writes 42 MB. It slows down to about 1.5% of the quota per second when half of the quota is used.</summary>
    [Fact]
    public async Task Client_that_overwrites_a_key_never_reaches_the_quota()
    {
        const string Write = """
            for i in $(seq 420); do
              head -c 100000 /dev/zero | tr '\0' x | "$1" --endpoints "$2" put key || exit 1
              [ "$i" -lt 160 ] || sleep 0.17
            done
            """;
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  options: {quotaBackendBytes: 32Mi}"), 1, Token);
        await run.Client.UntilServedAsync(Token);

        await run.InsideAsync(["bash", "-c", Write, "write", run.Client.Program, run.Environment.ClientService], Token);

        Assert.Equal("key", (await run.EtcdctlAsync(["get", "key", "--keys-only", "--rev=415"], Token)).Trim());
    }

    /// <summary>
    /// Up to version 3.5, etcd's corruption check detects a mismatch but does not identify the corrupted member. The operator compares the
    /// members to find it.
    /// </summary>
    [Theory]
    [SampledData(Binaries.Newer)]
    [SampledData(Binaries.Newest)]
    public async Task Member_with_corrupted_data_on_disk_is_detected_and_replaced(string role)
    {
        const string Value = "a-value-that-one-member-will-have-otherwise";
        var version = Binaries.Etcd(role);
        var check = version.StartsWith("3.5.", StringComparison.Ordinal) ? "experimental-corrupt-check-time" : "corrupt-check-time";
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.CommitAsync(3, version, Token, $"  options: {{extraFlags: {{{check}: 3s}}}}");
        var status = await run.UntilAsync("three members", status => status is { Phase: "Converged", HealthyVoters: 3 }, Token);
        await run.EtcdctlAsync(["put", "key", Value], Token);

        var follower = status.Members.First(member => member.Role != "leader").Name;
        await run.CorruptAsync(follower, Value, Token);

        await run.UntilAsync(
            "another member in its place",
            status => status is { Phase: "Converged", HealthyVoters: 3 } && status.Members.All(member => member.Name != follower),
            Token
        );
        await run.EtcdctlAsync(["put", "after", "the alarm"], Token);
        Assert.Equal(Value, (await run.EtcdctlAsync(["get", "key", "--print-value-only"], Token)).Trim());
    }

    /// <summary>
    /// Writes until live keys fill the quota. Returns the number of times that the operator reclaimed space before that point.
    /// </summary>
    private static async Task<int> FillAsync(EtcdRun run)
    {
        const string Full = "blocked by no-space";
        for (var repairs = 0; ; repairs++)
        {
            var heard = run.UntilHeardAsync([Full, "disarm the NOSPACE alarm"], Token);
            await run.FillQuotaAsync(Token);
            if ((await heard).Contains(Full, StringComparison.Ordinal))
            {
                return repairs;
            }
        }
    }

    private static string Condition(StatusFile status, string type) => status.Conditions.First(condition => condition.Type == type).Status;
}
