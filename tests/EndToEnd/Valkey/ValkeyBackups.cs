namespace GitOpsOperator.EndToEnd.Tests.Valkey;

/// <summary>Provides an object store, and reads the backups of the Valkey "carts" as a user would.</summary>
internal static partial class ValkeyBackups
{
    public const string Store = "s3: {bucket: backups, endpoint: 'http://store.default.svc:9000', credentialsSecret: store}";

    public const string StoreObjects = """
        apiVersion: v1
        kind: Secret
        metadata: {name: store}
        stringData: {AWS_ACCESS_KEY_ID: sandbox, AWS_SECRET_ACCESS_KEY: sandbox}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: store, labels: {app: store}}
        spec:
          containers:
            - name: store
              image: gitops-sandbox
              args: [objects, --directory, /data, --port, "9000", --bucket, backups]
              volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, emptyDir: {}}]
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: store}
        spec: {selector: {app: store}, ports: [{port: 9000}]}
        """;

    public static Task StartStoreAsync(ValkeyRun run) => ApplyAsync(run, StoreObjects);

    /// <param name="previous">A backup that the result must differ from.</param>
    public static async Task<Backup> WaitForSuccessAsync(ValkeyRun run, Backup? previous = null)
    {
        var status = await WaitForConditionAsync(run, "a backup", condition => condition.Status == "True" && Parse(condition) != previous);
        return Parse(FindCondition(status)!);
    }

    public static async Task<StatusFile> WaitForConditionAsync(ValkeyRun run, string expected, Predicate<StatusFile.Condition> isReached) =>
        StatusFile.Parse(
            await run.Sandbox.UntilFileAsync(
                run.Carts.StatusPath,
                expected,
                text => text is not null && FindCondition(StatusFile.Parse(text)) is { } condition && isReached(condition),
                ValkeyRun.Token
            )
        );

    public static StatusFile.Condition? FindCondition(StatusFile status) =>
        status.Conditions.FirstOrDefault(condition => condition.Type == "BackedUp");

    public static async Task<string[]> ListFilesAsync(ValkeyRun run)
    {
        await ApplyAsync(
            run,
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: list}
            spec:
              restartPolicy: Never
              containers:
                - name: list
                  image: valkey/valkey:9.1.0
                  command: [/bin/sh, -c, 'cd /backups; printf "%s\n" */*']
                  volumeMounts: [{name: backups, mountPath: /backups}]
              volumes: [{name: backups, persistentVolumeClaim: {claimName: valkey-carts-backups}}]
            """
        );
        await run.WaitUntilAsync("the list", async () =>
            await run.KubectlAsync("get", "pod", "list", "-o", "jsonpath={.status.phase}") == "Succeeded"
        );
        var log = await run.KubectlAsync("logs", "list");
        await run.KubectlAsync("delete", "pod", "list");
        return log.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    public static async Task ApplyAsync(ValkeyRun run, string objects)
    {
        var path = Path.Combine(run.Sandbox.Folder, "objects.yaml");
        await File.WriteAllTextAsync(path, objects, ValkeyRun.Token);
        await run.KubectlAsync("apply", "-f", path);
    }

    private static Backup Parse(StatusFile.Condition condition)
    {
        var groups = Locations.Match(condition.Message).Groups;
        return new(groups["file"].Value, groups["key"].Value);
    }

    [GeneratedRegex(@"\(file (?<file>\S+) on PVC valkey-carts-backups(?:, object (?<key>\S+))?\)")]
    private static partial Regex Locations { get; }

    /// <param name="Key">Empty if the backup was not uploaded.</param>
    internal sealed record Backup(string File, string Key);
}
