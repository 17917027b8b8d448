using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Bitnami;

/// <summary>Follows docs/bitnami.md for the Redis and Valkey charts.</summary>
public sealed class RedisChartTests
{
    private const string ReadyForCutover = "stop all writers";

    private const string Fill = """
        for i = 1, 500 do
          redis.call('SET', 'string:' .. i, i, 'EX', 9999) redis.call('HSET', 'hash:' .. i, 'field', i) redis.call('RPUSH', 'list:' .. i, i)
          redis.call('SADD', 'set:' .. i, i) redis.call('ZADD', 'zset:' .. i, i, 'member')
        end
        redis.call('SELECT', 3) return redis.call('SET', 'other', 'database')
        """;

    /// <summary>Returns the number of keys and a digest of their names, types, values and whether they expire.</summary>
    private const string Summarize = """
        local reads = {string = {'GET'}, hash = {'HGETALL'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, zset = {'ZRANGE', 0, -1}}
        local lines = {}
        for _, database in ipairs({0, 3}) do
          redis.call('SELECT', database)
          for _, key in ipairs(redis.call('KEYS', '*')) do
            local read = reads[redis.call('TYPE', key).ok]
            local value = cjson.encode(redis.call(read[1], key, unpack(read, 2)))
            lines[#lines + 1] = database .. key .. read[1] .. value .. tostring(redis.call('TTL', key) > 0)
          end
        end
        table.sort(lines)
        return #lines .. ' keys ' .. redis.sha1hex(table.concat(lines))
        """;

    [Theory]
    [InlineData("redis", "master")]
    [InlineData("valkey", "primary")]
    public async Task Clients_keep_their_password_and_both_Service_names(string chart, string primaryRole)
    {
        await using var run = await StartAsync();
        var release = new RedisRelease(run, chart);
        var (primary, replicas) = ($"{chart}-{primaryRole}.default.svc", $"{chart}-replicas.default.svc");
        await release.InstallWithReplicaAsync(primaryRole);
        Assert.Equal("OK", await release.SendAsync(primary, "EVAL", Fill, "0"));
        var manifest = BitnamiGuide.ReadManifest("Valkey").With("redis-master", $"{chart}-{primaryRole}").With("redis-", $"{chart}-");

        await CopyPasswordAsync(run, chart);
        await run.PushAsync(manifest);
        await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover);
        var data = await WriteLastKeyAsync(release, primary);
        await run.CommitAsync(manifest.Without("importFrom"));
        await run.WaitForTextAsync(run.Carts.StatusPath, $"Service {chart}-replicas has another owner");
        await release.UninstallAsync();

        await AssertServesAsync(release, data, primary, replicas);
    }

    [Fact]
    public async Task Import_follows_a_Sentinel_failover_and_Sentinel_cannot_change_the_new_cluster()
    {
        await using var run = await StartAsync();
        var release = new RedisRelease(run, "redis");
        await release.InstallWithSentinelAsync();
        var sentinel = release.GetHost("redis-sentinel-0");
        async Task<string> FindPrimaryAsync() =>
            (await release.SendAsync(sentinel, "-p", "26379", "SENTINEL", "get-master-addr-by-name", "mymaster")).Split('\n')[0];
        string WriteManifest(string host) => BitnamiGuide.ReadManifest("Valkey").With("redis-master.default.svc", host);
        var oldPrimary = await FindPrimaryAsync();
        Assert.Equal("OK", await release.SendAsync(oldPrimary, "EVAL", Fill, "0"));

        await CopyPasswordAsync(run, "redis");
        await run.PushAsync(WriteManifest(oldPrimary));
        await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover);
        await release.WaitForTextAsync(run.Carts.GetHost(0), sentinel, "-p", "26379", "SENTINEL", "replicas", "mymaster");
        await release.WaitForTextAsync("OK", sentinel, "-p", "26379", "SENTINEL", "failover", "mymaster");
        await run.WaitForTextAsync(run.Carts.StatusPath, "it is a replica");

        var newPrimary = await FindPrimaryAsync();
        Assert.StartsWith("redis-node-", newPrimary, StringComparison.Ordinal);
        var blocked = await run.CommitAsync(WriteManifest(newPrimary), "needs-approval");
        await run.PushAsync($"{WriteManifest(newPrimary)}  approve: '{blocked.Blocked!.Remediation.Split('"')[1]}'\n");
        await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover);
        var data = await WriteLastKeyAsync(release, newPrimary);
        await run.CommitAsync(WriteManifest(newPrimary).Without("importFrom"));

        // Sentinel has the default user's password, and tries to turn the new primary back into a replica.
        await run.Carts.AdministerAsync(0, "ACL", "LOG", "RESET");
        await run.WaitUntilAsync("a denied command from Sentinel", async () =>
            (await run.Carts.AdministerAsync(0, "ACL", "LOG")).Contains("slaveof", StringComparison.Ordinal)
        );
        Assert.StartsWith("master", await run.Carts.AdministerAsync(0, "ROLE"), StringComparison.Ordinal);
        await release.UninstallAsync();

        await AssertServesAsync(release, data, "redis-master.default.svc", "redis-replicas.default.svc");
    }

    private static Task<ValkeyRun> StartAsync()
    {
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "redis-server")), "Redis is missing. Run make binaries");
        return ValkeyRun.StartAsync();
    }

    private static async Task CopyPasswordAsync(ValkeyRun run, string chart)
    {
        var key = $"{chart}-password";
        await run.KubectlAsync(
            "create",
            "secret",
            "generic",
            "carts-password",
            $"--from-literal={key}={await run.ReadSecretAsync(chart, key)}"
        );
    }

    private static async Task<string> WriteLastKeyAsync(RedisRelease release, string primary)
    {
        Assert.Equal("OK", await release.SendAsync(primary, "SET", "last", "write"));
        var data = await release.SendAsync(primary, "EVAL", Summarize, "0");
        Assert.StartsWith("2502 keys", data, StringComparison.Ordinal);
        return data;
    }

    private static async Task AssertServesAsync(RedisRelease release, string data, string primary, string replicas)
    {
        await release.WaitForTextAsync(data, primary, "EVAL", Summarize, "0");
        await release.WaitForTextAsync(data, replicas, "EVAL", Summarize, "0");
        Assert.StartsWith("slave\nvalkey-carts-0-0.", await release.SendAsync(replicas, "ROLE"), StringComparison.Ordinal);
        Assert.Equal("OK", await release.SendAsync(primary, "SET", "first", "write"));
        Assert.StartsWith("NOPERM", await release.SendAsync(primary, "FLUSHALL"), StringComparison.Ordinal);
        Assert.StartsWith("WRONGPASS", await release.SendAsync(primary, "AUTH", "other"), StringComparison.Ordinal);
    }
}
