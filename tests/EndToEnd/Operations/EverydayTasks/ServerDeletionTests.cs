namespace GitOpsOperator.EndToEnd.Tests.Operations.EverydayTasks;

public sealed class ServerDeletionTests
{
    [Fact]
    public async Task Deletion_reports_a_missing_permission_and_keeps_the_objects_of_others()
    {
        await using var run = await KindRun.StartAsync("alertmanager");
        var uid = (await run.CreateAsync()).Uid;
        await run.KubectlAsync("create", "secret", "generic", "alertmanager-main-mine");
        await run.KubectlAsync(
            "label",
            "secret",
            "alertmanager-main-mine",
            "app.kubernetes.io/name=alertmanager",
            "app.kubernetes.io/instance=main"
        );
        foreach (var role in (string[])["etcd-tls", "prometheus", "alertmanager", "valkey"])
        {
            await SetSecretVerbsAsync(run, role, "list", "watch", "get", "create", "patch");
        }

        var tombstone = run.Kind.WriteManifest("deletionPolicy: Delete\ndeleteVolumes: true", $"gitops-operator.dev/tombstone: '{uid}'");

        var blocker = (await run.CommitAsync(tombstone, "Blocked")).Blocked!;

        Assert.Equal("write-forbidden", blocker.Rule);
        Assert.Contains("Secret", blocker.Reason);
        Assert.Empty(await run.ListAsync("statefulsets,pods,pvc"));

        await SetSecretVerbsAsync(run, "alertmanager", "list", "watch", "get", "create", "patch", "delete");
        await run.RunAsync("reconcile", run.Cluster);
        await run.WaitAsync("the end of the deletion", status => status.Summary == "deleted");
        Assert.Equal(["alertmanager-main-mine"], await run.ListAsync("secrets,configmaps"));
    }

    private static Task<string> SetSecretVerbsAsync(KindRun run, string role, params string[] verbs)
    {
        var patch = JsonSerializer.Serialize(
            new[]
            {
                new
                {
                    op = "replace",
                    path = "/rules/0/verbs",
                    value = verbs,
                },
            }
        );
        return run.KubectlAsync("patch", "clusterrole", $"gitops-operator-{role}", "--type=json", "-p", patch);
    }
}
