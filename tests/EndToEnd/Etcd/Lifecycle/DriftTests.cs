namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Tests manual changes to a running cluster, made through both Kubernetes and etcd.</summary>
public sealed class DriftTests
{
    private const string Report = "drift/default/orders.yaml";
    private const string FirstSeen = "firstSeen: ";

    [Fact]
    public async Task Manual_change_is_attributed_in_report_mode_and_reverted_in_correct_mode()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, cancellationToken);
        var reporting = await run.CommitAsync(3, version, cancellationToken, "  mode: report");
        await run.ConvergedAsync(reporting, 3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);
        Assert.Contains("matches the desired state", await run.OperatorAsync(["diff"], cancellationToken), StringComparison.Ordinal);

        await ChangeMembersAsync(
            run,
            "orders-0",
            ["add", "stray", "--learner", "--peer-urls", "http://stray.example:2380"],
            cancellationToken
        );
        await run.KubectlAsync(["scale", "statefulset", "orders-1", "--replicas=0"], cancellationToken);
        await run.KubectlAsync(["label", "service", "orders-client", "app.kubernetes.io/managed-by-"], cancellationToken);

        var seen = await run.FileUntilAsync(
            Report,
            "all three, with who where the API has it",
            text =>
                text.Contains("stray.example", StringComparison.Ordinal)
                && Entry(text, "StatefulSet/orders-1", "spec.replicas").Contains("manager: kubectl", StringComparison.Ordinal)
                && Entry(text, "Service/orders-client", "managed-by")
                    .Contains("unknown (not recorded by the API server), first seen ", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.DoesNotContain("manager", Entry(seen, "etcd/members", ""), StringComparison.Ordinal);
        Assert.DoesNotContain("manager", Entry(seen, "Service/orders-client", "managed-by"), StringComparison.Ordinal);
        Assert.Equal("0", await run.KubectlAsync(["get", "statefulset", "orders-1", "-o", "jsonpath={.spec.replicas}"], cancellationToken));
        foreach (
            var (output, words) in ((string, string)[])
                [
                    ("text", "► StatefulSet/orders-1 spec.replicas (drift)"),
                    ("markdown", "| StatefulSet/orders-1 spec.replicas | drift | 1 | 0 |"),
                    ("json", "\"path\": \"spec.replicas\""),
                ]
        )
        {
            var (code, text, _) = await run.TryOperatorAsync(["diff", "--output", output], cancellationToken);
            Assert.Equal(1, code);
            Assert.Contains(words, text, StringComparison.Ordinal);
        }

        // The time at which the drift was first seen must survive an operator restart.
        await run.KillOperatorAsync();
        run.StartOperator();
        await run.UntilAsync("report after the restart", _ => run.FindLogTimes($"revision {reporting}").Count == 2, cancellationToken);

        var correcting = await run.CommitAsync(3, version, cancellationToken);
        var repairedReport = await run.FileUntilAsync(
            Report,
            "all three cured",
            text => text.Split("curedAt: ").Length > 3 && !text.Contains("when: ", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(First(seen, "etcd/members"), First(repairedReport, "etcd/members"));
        await run.ConvergedAsync(correcting, 3, cancellationToken);
        Assert.DoesNotContain("stray", await run.EtcdctlAsync(["member", "list"], cancellationToken), StringComparison.Ordinal);
        Assert.Contains(
            "managed-by",
            await run.KubectlAsync(["get", "service", "orders-client", "-o", "jsonpath={.metadata.labels}"], cancellationToken),
            StringComparison.Ordinal
        );
        Assert.Contains("matches the desired state", await run.OperatorAsync(["diff"], cancellationToken), StringComparison.Ordinal);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    [Fact]
    public async Task Removed_member_and_deleted_pod_are_reported_and_repaired()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        var status = await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);
        string[] followers = [.. status.Members.Where(member => member.Role == "voter").Select(member => member.Name)];

        // A finalizer keeps the pod until the operator has reported its deletion. Otherwise, etcd exits so quickly that the pod is
        // recreated before the operator or kubectl notices.
        await run.KubectlAsync(
            ["patch", "pod", $"{followers[0]}-0", "--type=merge", "--patch", Finalizers("example.com/held")],
            cancellationToken
        );
        await run.KubectlAsync(["delete", "pod", $"{followers[0]}-0", "--wait=false"], cancellationToken);
        await run.FileUntilAsync(
            EtcdRun.StatusPath,
            "the event",
            text => text.Contains("PodDeleted", StringComparison.Ordinal),
            cancellationToken
        );
        await run.KubectlAsync(["patch", "pod", $"{followers[0]}-0", "--type=merge", "--patch", Finalizers()], cancellationToken);
        await run.UntilAsync("the pod back", now => now is { Phase: "Converged", HealthyVoters: 3 }, cancellationToken);
        Assert.Equal(
            status.Members.Select(member => member.Name),
            (await run.MembersAsync(cancellationToken)).Select(member => member.Name).Order()
        );

        // Send the removal to the restarted member, whose connections are all new. Another member could still consider the restarted member
        // inactive if a request to its previous address failed late. That member would reject the removal forever.
        var removed = (await run.MembersAsync(cancellationToken)).Single(member => member.Name == followers[1]);
        await ChangeMembersAsync(run, followers[0], ["remove", removed.Id], cancellationToken);
        await run.FileUntilAsync(
            Report,
            "the member",
            text =>
                Entry(text, "etcd/members", followers[1]) is var entry
                && IsWithoutActor(entry)
                && entry.Contains("git: listed", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilAsync(
            "another in its place",
            now => now is { Phase: "Converged", HealthyVoters: 3 } && now.Members.All(member => member.Name != followers[1]),
            cancellationToken
        );
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static string Finalizers(params string[] names) => JsonSerializer.Serialize(new { metadata = new { finalizers = names } });

    private static bool IsWithoutActor(string entry) =>
        entry.Contains("unknown (not recorded by the API server), first seen ", StringComparison.Ordinal)
        && !entry.Contains("manager:", StringComparison.Ordinal);

    /// <summary>Retries the change, because etcd rejects it until the member has been connected to its peers for five seconds.</summary>
    private static Task ChangeMembersAsync(EtcdRun run, string member, string[] change, CancellationToken cancellationToken)
    {
        run.Audit.MarkDisturbed();
        return run.Watchdog.UntilAsync(
            $"etcdctl member {change[0]} on {member}",
            async token =>
            {
                try
                {
                    await run.Client.RunOnMemberAsync(member, ["member", .. change], token);
                    return true;
                }
                catch (DemoFailedException exception) when (exception.Message.Contains("unhealthy cluster", StringComparison.Ordinal))
                {
                    return false;
                }
            },
            cancellationToken
        );
    }

    private static string First(string yaml, string target) => Entry(yaml, target, "").Split(FirstSeen)[1].Split('\n')[0];

    /// <summary>Returns the lines of one drift report entry, or an empty string if the report has no such entry.</summary>
    private static string Entry(string yaml, string target, string path) =>
        yaml.Split("- object: ")
            .FirstOrDefault(
                entry =>
                    entry.StartsWith(target, StringComparison.Ordinal)
                    && !entry.Contains("class: not-checked", StringComparison.Ordinal)
                    && entry
                        .Split('\n')
                        .Any(line => line.Contains("path:", StringComparison.Ordinal) && line.Contains(path, StringComparison.Ordinal)),
                ""
            );
}
