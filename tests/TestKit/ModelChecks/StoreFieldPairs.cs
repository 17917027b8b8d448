using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>The fields, clients and backups that an EtcdCluster and a Valkey have in common.</summary>
internal abstract class StoreFieldPairs<TDesired, TState>(string baseFields) : FieldPairCheck<TDesired, TState>(baseFields)
    where TDesired : class
    where TState : class
{
    protected static readonly string Bucket = Parse(EtcdManifestWithEverything.Text)["spec"]!["backup"]!["s3"]!.ToJsonString();

    protected override string SuspendField => "suspend";

    protected override IEnumerable<FieldValues> KeyFields =>
        [
            FieldValues.Of("{size: 1}", "{size: 2}", "{size: 5}"),
            FieldValues.Of("{resources: {requests: {cpu: 100m}, limits: {memory: 2Gi}}}"),
            FieldValues.Of(
                "{storage: {size: 4Gi}}",
                "{storage: {storageClassName: fast}}",
                "{storage: {ephemeral: true, size: null}, backup: null}"
            ),
        ];

    protected override IEnumerable<FieldValues> SpecialFields =>
        [
            FieldValues.Of("{suspend: true}"),
            FieldValues.Of("{mode: report}"),
            FieldValues.Of(
                "{backup: null}",
                "{backup: {keep: 2}}",
                $"{{backup: {{retain: {{daily: 7, weekly: 0, monthly: 0}}, s3: {Bucket}}}}}"
            ),
            FieldValues.Of("{clientService: {type: NodePort}}", "{networkPolicy: {clients: [{podSelector: {}}]}}"),
        ];

    protected override IEnumerable<JsonObject> OrdinaryValues =>
        (
            (string[])
                [
                    "{image: {repository: registry.example/server}}",
                    "{nodeSelector: {disk: ssd}}",
                    "{affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: "
                        + "[{weight: 1, podAffinityTerm: {topologyKey: zone}}]}}}",
                    "{tolerations: [{key: dedicated, operator: Exists}]}",
                    "{topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]}",
                    "{priorityClassName: high}",
                    "{imagePullSecrets: [{name: registry}]}",
                    "{podLabels: {team: orders}}",
                    "{podAnnotations: {example.com/team: orders}}",
                    "{podTemplate: {spec: {terminationGracePeriodSeconds: 60}}}",
                    "{clientService: {annotations: {example.com/team: orders}}}",
                    "{backup: {schedule: '0 5 * * *', timeZone: Europe/Berlin}}",
                    "{deletionPolicy: Delete, deleteVolumes: true}",
                    "{restore: {file: other.db, claim: other}}",
                    $"{{restore: {{file: other.db, s3: {Bucket}}}}}",
                ]
        ).Select(Parse);

    /// <summary>Returns as many daily backups as a spec retains, newest first.</summary>
    protected static IEnumerable<StoredBackup> CreateBackups(JsonNode spec) =>
        Enumerable
            .Range(1, Math.Max(CountFiles(spec), CountObjects(spec)))
            .Select(age => new StoredBackup(
                age <= CountFiles(spec) ? $"snapshot-{age}.db" : null,
                age <= CountObjects(spec) ? $"production/snapshot-{age}.db" : null
            )
            {
                TakenAt = new DateTimeOffset(2026, 1, 31, 3, 0, 0, TimeSpan.Zero).AddDays(-age),
            });

    /// <param name="advance">Returns the same instance if nothing changes without the operator.</param>
    protected static Run RunModel<TStep>(
        TState state,
        Func<TState, Decision<TStep>> decide,
        Func<TState, TStep, TState> apply,
        Func<TState, TState> advance
    )
    {
        List<TState> states = [state];
        while (states.Count < MaxPasses)
        {
            var decision = decide(state);
            state = decision is Decision<TStep>.Act(var step) ? apply(state, step) : advance(state);
            if (ReferenceEquals(state, states[^1]))
            {
                return new(states, decision is Decision<TStep>.Converged ? null : decision.Blocker?.Rule ?? "a wait");
            }

            states.Add(state);
        }

        return new(states, "the limit of passes");
    }

    protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<TState> states)
    {
        var wasServing = Serves(states[0]);
        if (wasServing && !states.All(Serves))
        {
            yield return "a state does not accept writes";
        }

        foreach (var client in wasServing ? ListClients(specBefore).Except(ListClients(specAfter)) : [])
        {
            yield return $"the service ends for {client}";
        }

        // Without a schedule or a bucket, no backup prunes the files or the objects.
        if (((Func<JsonNode, int>[])[CountFiles, CountObjects]).Any(count => count(specAfter) > 0 && count(specAfter) < count(specBefore)))
        {
            yield return "backups are deleted";
        }

        // Other credentials for the same source request no new restore.
        string[] sourceFields = ["file", "claim", "s3", "endpoint"];
        if (specAfter["restore"] is { } restore && sourceFields.Any(field => $"{restore[field]}" != $"{specBefore["restore"]?[field]}"))
        {
            yield return "a restore replaces the keys";
        }
    }

    protected abstract bool Serves(TState state);

    protected virtual bool RequiresCredential(JsonNode spec, string tlsMode) => tlsMode == "Required";

    /// <summary>Lists the kinds of clients that a spec serves.</summary>
    protected virtual IEnumerable<string> ListClients(JsonNode spec)
    {
        var tlsMode = spec["tls"] is { } tls ? (string?)tls["client"]?["mode"] ?? "Required" : "Disabled";
        (bool IsServed, string Name)[] clients =
        [
            (tlsMode != "Required", "plaintext clients"),
            (tlsMode != "Disabled", "TLS clients"),
            (spec["tls"]?["subjectAltNames"] is not null, "clients of an additional name"),
            (tlsMode != "Disabled", $"TLS clients in {(string?)spec["tls"]?["clusterDomain"] ?? "cluster.local"}"),
            ((string?)spec["clientService"]?["type"] == "NodePort", "clients outside Kubernetes"),
            (spec["networkPolicy"] is null && RequiresCredential(spec, tlsMode), "clients in other namespaces"),
        ];
        return clients.Where(client => client.IsServed).Select(client => client.Name);
    }

    protected static IEnumerable<string> ListUsers(JsonNode spec) =>
        (spec["auth"]?["users"]?.AsArray() ?? []).SelectMany(user =>
            $"{user!["rules"]}"
                .Split(' ')
                .Select(rule => $"user {user["name"]} {rule} with the password in '{user["password"]?["secret"]}'")
        );

    private static int CountFiles(JsonNode spec) => (int?)spec["backup"]?["keep"] ?? 0;

    private static int CountObjects(JsonNode spec) =>
        spec["backup"]?["s3"] is null ? 0 : Math.Max(CountFiles(spec), (int?)spec["backup"]!["retain"]?["daily"] ?? 0);
}
