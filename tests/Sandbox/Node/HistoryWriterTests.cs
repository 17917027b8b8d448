using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Runs the clients that record a history of responses against a real etcd member.</summary>
[Tier(Tier.Test)]
public sealed class HistoryWriterTests(SandboxFixture sandbox)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Long)]
    public async Task Watches_resume_and_leases_survive_after_a_member_is_killed()
    {
        var ns = await StartEtcdAsync("history-killed");
        var path = Path.Combine(sandbox.Folder, "killed.jsonl");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var writing = WriteAsync(ns, path, over.Token);
        await UntilAsync(path, verdict => verdict.Watches.Reported > 20 && verdict.Leases.Demanded > 3);

        using var output = new StringWriter();
        Assert.Equal(0, await SandboxCommand.FaultAsync(sandbox.Folder, Faults.Kill, $"{ns}/{EtcdSet.Pod}", null, null, output, Cancelled));
        var killed = (await ClientHistories.ReadAsync(path, Cancelled)).Verify([]).Watches.Reported;
        await UntilAsync(path, verdict => verdict.Watches.Streams > 1 && verdict.Watches.Reported > killed + 20);
        await over.CancelAsync();

        Assert.Equal(0, await writing);
        var verdict = (await ClientHistories.ReadAsync(path, Cancelled)).Verify(["3.5.30"]);
        Assert.True(verdict.Holds, string.Join('\n', verdict.Lines));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Writer_fails_when_its_keys_are_deleted()
    {
        var ns = await StartEtcdAsync("history-deleted");
        var path = Path.Combine(sandbox.Folder, "deleted.jsonl");
        var writing = WriteAsync(ns, path, Cancelled);
        string[] delete = ["sh", "-c", $"while etcdctl --endpoints={Endpoint(ns)} del --prefix {PutHistory.KeyPrefix}; do :; done"];
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var deleting = SandboxCommand.ExecAsync(sandbox.Folder, delete, TextWriter.Null, over.Token);

        Assert.NotEqual(0, await writing.WaitAsync(Cancelled));
        await over.CancelAsync();
        await deleting;
    }

    private async Task<string> StartEtcdAsync(string name)
    {
        var ns = await sandbox.NamespaceAsync(name, Cancelled);
        await EtcdSet.StartAsync(sandbox.Client, ns, Cancelled);
        return ns;
    }

    private static string Endpoint(string ns) => $"http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379";

    private Task<int> WriteAsync(string ns, string path, CancellationToken cancellationToken) =>
        SandboxCommand.ExecAsync(
            sandbox.Folder,
            [Path.Combine(AppContext.BaseDirectory, "gitops-sandbox"), "write", "--endpoint", Endpoint(ns), "--history", path],
            TextWriter.Null,
            cancellationToken
        );

    private static async Task UntilAsync(string path, Func<ClientVerdict, bool> holds) =>
        await SandboxFixture.UntilAsync(
            async () => File.Exists(LeaseHistory.PathBeside(path)) ? (await ClientHistories.ReadAsync(path, Cancelled)).Verify([]) : null,
            verdict => verdict is not null && holds(verdict),
            Cancelled
        );
}
