namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>One cluster of an <see cref="AppliedRun"/>, as a user of kubectl and a client see it.</summary>
internal abstract partial class TestedCluster(AppliedRun run, string kind, string name, string space)
{
    /// <summary>The arguments of kubectl that select the object.</summary>
    private readonly string[] _object = ["-n", space, $"{kind}/{name}"];

    public string Name => name;

    public string Namespace => space;

    protected AppliedRun Run => run;

    /// <summary>The label selector of the cluster's pods and PVCs.</summary>
    protected abstract string Selector { get; }

    /// <summary>Returns the digest that a remediation quotes.</summary>
    public static string FindApproval(string message)
    {
        Assert.Matches(Digest(), message);
        return Digest().Match(message).Value;
    }

    public static async Task<string[]> ListPodsAsync(TestedCluster[] clusters) =>
        [.. (await Task.WhenAll(clusters.Select(cluster => cluster.ListPodsAsync()))).SelectMany(pods => pods)];

    /// <param name="annotation">The annotation as YAML.</param>
    public static string Annotate(string manifest, string annotation) =>
        manifest.Replace("\nspec:", $"\n  annotations: {{{annotation}}}\nspec:", StringComparison.Ordinal);

    /// <param name="fields">Fields of the spec that add to the defaults or replace them, in YAML's flow style.</param>
    public abstract string WriteManifest(params string[] fields);

    /// <summary>Runs a command of kubectl on the object.</summary>
    public Task<string> KubectlAsync(string command, params string[] options) => run.KubectlAsync([command, .. _object, .. options]);

    /// <summary>Returns fields of the object, or an empty string if it does not exist.</summary>
    public Task<string> ReadAsync(string fields) => KubectlAsync("get", "--ignore-not-found", "-o", $"jsonpath={fields}");

    public Task<string> ReadStalledAsync() => ReadAsync("""{.status.conditions[?(@.type=="Stalled")].message}""");

    public Task WaitForAsync(string fields, string expected) =>
        run.WaitUntilAsync($"{fields} of {name} to be {expected}", async () => await ReadAsync(fields) == expected);

    public Task WaitForReadyAsync() => KubectlAsync("wait", "--for=condition=Ready", TestWaitLimit.Argument);

    public async Task ApplyAndWaitAsync(params string[] fields)
    {
        await run.ApplyAsync(WriteManifest(fields));
        await WaitForReadyAsync();
    }

    /// <summary>Returns the UID and the restart counts of each pod, which stay the same unless a server has stopped.</summary>
    public async Task<string[]> ListPodsAsync() =>
        [.. (await GetAsync("pods")).Select(pod => $"{Identify(pod)} {CountRestarts(pod)} {pod["metadata"]!["deletionTimestamp"]}")];

    public async Task<string[]> ListVolumesAsync() => [.. (await GetAsync("pvc")).Select(Identify)];

    public Task WaitForStopAsync() =>
        run.WaitUntilAsync($"the end of the pods of {name}", async () => (await GetAsync("statefulsets,pods")).Count == 0);

    /// <summary>Checks, without waiting, that exactly the desired pods exist and are ready.</summary>
    /// <param name="memory">The memory limit of each server.</param>
    public virtual async Task AssertAppliedAsync(int size, string memory = "256Mi")
    {
        var pods = (await GetAsync("pods")).Where(pod => $"{pod["metadata"]!["ownerReferences"]?[0]?["kind"]}" == "StatefulSet");
        Assert.Equal(Enumerable.Repeat($"{memory}, ready", size), pods.Select(Describe));

        static string Describe(JsonNode pod)
        {
            var isReady = pod["status"]!["conditions"]?.AsArray().Any(item => $"{item!["type"]} {item["status"]}" == "Ready True") == true;
            var state = isReady && pod["metadata"]!["deletionTimestamp"] is null ? "ready" : $"{Identify(pod)} is not ready";
            return $"{pod["spec"]!["containers"]![0]!["resources"]?["limits"]?["memory"]}, {state}";
        }
    }

    protected string FormatManifest(string apiVersion, string manifestKind, string[] defaults, string[] fields) =>
        $"apiVersion: {apiVersion}\nkind: {manifestKind}\nmetadata:\n  name: {name}\n  namespace: {space}\nspec:\n"
        + string.Concat(fields.UnionBy(defaults, line => line.Split(':')[0]).Select(line => $"  {line}\n"));

    private static string Identify(JsonNode item) => $"{item["metadata"]!["name"]}={item["metadata"]!["uid"]}";

    private static int CountRestarts(JsonNode pod) =>
        pod["status"]!["containerStatuses"]?.AsArray().Sum(container => (int)container!["restartCount"]!) ?? 0;

    private async Task<List<JsonNode>> GetAsync(string kinds) =>
        [
            .. JsonNode.Parse(await run.KubectlAsync("-n", space, "get", kinds, "-l", Selector, "-o", "json"))!["items"]!
                .AsArray()
                .OfType<JsonNode>(),
        ];

    [GeneratedRegex(@"\b[0-9a-f]{16}\b(?=\\*"")")]
    private static partial Regex Digest();
}
