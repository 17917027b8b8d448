namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>An Application of <see cref="ArgoCd"/>. It syncs on request, so a test decides which tool sees a commit first.</summary>
internal sealed class ArgoApplication(AppliedRun run, string name)
{
    private readonly string[] _object = ["-n", ArgoCd.Namespace, $"application/{name}"];

    /// <summary>Syncs a commit with pruning, and fails the test unless all waves succeed. The last wave may still be progressing.</summary>
    public async Task SyncAsync(string commit)
    {
        await StartSyncAsync(commit);
        await WaitForSyncAsync("Succeeded");
    }

    /// <summary>Requests the operation that <c>argocd app sync --prune</c> requests.</summary>
    public async Task StartSyncAsync(string commit)
    {
        var request = $$"""{"operation": {"initiatedBy": {"username": "test"}, "sync": {"revision": "{{commit}}", "prune": true} } }""";
        await run.KubectlAsync(["patch", .. _object, "--type=merge", "--patch", request]);
    }

    /// <summary>Waits for the end of the sync, and returns its message.</summary>
    /// <param name="phase">The expected result, such as <c>Succeeded</c> or <c>Failed</c>.</param>
    public async Task<string> WaitForSyncAsync(string phase)
    {
        var state = (await WaitForAsync("the end of the sync", application => application["operation"] is null))["status"]![
            "operationState"
        ]!;
        Assert.True($"{state["phase"]}" == phase, $"The sync of {name} did not end as {phase}: {state}");
        return $"{state["message"]}";
    }

    public async Task<bool> IsSyncingAsync() => (await ReadAsync())["operation"] is not null;

    /// <summary>Makes Argo CD read Git and Kubernetes again, and returns the health and the message of one object.</summary>
    public async Task<(string Health, string Message)> ReadHealthAsync(string objectName)
    {
        const string Refresh = "argocd.argoproj.io/refresh";
        await run.KubectlAsync(["annotate", .. _object, "--overwrite", $"{Refresh}=normal"]);
        var refreshed = await WaitForAsync("the refresh", application => application["metadata"]!["annotations"]?[Refresh] is null);
        var health = refreshed["status"]?["resources"]?.AsArray().FirstOrDefault(item => $"{item!["name"]}" == objectName)?["health"];
        return ($"{health?["status"]}", $"{health?["message"]}");
    }

    /// <summary>Waits until an object has the health, and returns its message.</summary>
    /// <param name="cause">Text that the message must contain.</param>
    public async Task<string> WaitForHealthAsync(string objectName, string health, string cause = "")
    {
        var actual = (Health: "", Message: "");
        await run.WaitUntilAsync($"{objectName} to be {health} {cause}", async () =>
            (actual = await ReadHealthAsync(objectName)).Health == health && actual.Message.Contains(cause, StringComparison.Ordinal)
        );
        return actual.Message;
    }

    /// <summary>Returns after Argo CD has deleted the Application's objects.</summary>
    public Task DeleteAsync() => run.KubectlAsync(["delete", .. _object, TestWaitLimit.Argument]);

    private async Task<JsonNode> ReadAsync() => JsonNode.Parse(await run.KubectlAsync(["get", .. _object, "-o", "json"]))!;

    private async Task<JsonNode> WaitForAsync(string expected, Func<JsonNode, bool> condition)
    {
        JsonNode application = new JsonObject();
        await run.WaitUntilAsync($"{expected} of {name}", async () => condition(application = await ReadAsync()));
        return application;
    }
}
