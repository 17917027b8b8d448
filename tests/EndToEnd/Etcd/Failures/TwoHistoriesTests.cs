namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Creates a split brain by partitioning a follower and restarting it as a single-member cluster with the same cluster ID. After the
/// partition heals, that member lists only itself and still serves reads. The operator must not delete any member until a user chooses a
/// side. The chosen side must keep all of its data.
/// </summary>
public sealed partial class TwoHistoriesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Split_brain_deletes_no_data_until_the_user_chooses_a_history()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(3, Token);
        await run.EtcdctlAsync(["put", "kept", "by the majority"], Token);
        var volumes = await run.VolumesAsync(Token);
        var alone = before.Members.First(member => member.Role == "voter").Name;

        await run.FaultAsync("partition", alone, Token);
        await ForceAsync(run, alone, "true");
        await run.KillAsync(alone, Token);
        await run.UntilRestartedAsync(alone, Token);
        await run.FaultAsync("heal", alone, Token);

        // The forced member reports to its peers that they were removed, which makes them exit. The operator therefore sees either
        // conflicting member lists or unresponsive peers.
        var blockedStatus = await run.UntilAsync(
            "a contradiction",
            status => status.Blocked?.Rule is "two-histories" or "departure-unconfirmed",
            Token
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{blockedStatus.Blocked!.Rule}: {blockedStatus.Blocked.Reason}\n{blockedStatus.Blocked.Remediation}"
        );
        Assert.Equal(volumes, await run.VolumesAsync(Token));

        // Keep the side without the forced member. The operator deletes that member with its boot ConfigMap, which contains the force flag.
        var keeping = Keeping()
            .Matches(blockedStatus.Blocked!.Remediation)
            .Single(match => !match.Groups[2].Value.Split(", ").Contains(alone));
        await run.CommitAsync(
            3,
            Binaries.Etcd(Binaries.Newer),
            Token,
            annotation: $"gitops-operator.dev/approve: \"{keeping.Groups[1].Value}\""
        );
        var after = await run.UntilAsync(
            "the majority alone, and another in place of the one",
            status => status is { Phase: "Converged", HealthyVoters: 3 } && status.Members.All(member => member.Name != alone),
            Token
        );
        Assert.DoesNotContain($"data-{alone}-0", await run.VolumesAsync(Token), StringComparison.Ordinal);
        Assert.All(before.Members.Where(member => member.Name != alone), member =>
            Assert.Contains(after.Members, left => left.Name == member.Name)
        );
        Assert.Contains("by the majority", await run.EtcdctlAsync(["get", "kept"], Token), StringComparison.Ordinal);
        await run.KeptItsPlansAsync(Token);
    }

    [GeneratedRegex("\"([0-9a-f]{16})\"[^\"]*? keeps? the history of ([^;(]*?) \\(")]
    private static partial Regex Keeping();

    private static Task<string> ForceAsync(EtcdRun run, string member, string? force) =>
        run.KubectlAsync(
            [
                "patch",
                "configmap",
                $"{member}-boot",
                "--type=merge",
                "--patch",
                JsonSerializer.Serialize(new { data = new Dictionary<string, string?> { ["ETCD_FORCE_NEW_CLUSTER"] = force } }),
            ],
            Token
        );
}
