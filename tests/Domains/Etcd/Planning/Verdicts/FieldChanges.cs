using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>A commit that changes fields of the manifest.</summary>
/// <param name="Fields">The fields to merge into <c>spec</c>, as YAML. A null value removes a field.</param>
internal sealed record FieldChange(string Fields)
{
    /// <summary>Whether the change reads from a bucket, PVC, Secret or etcd cluster that the simulation does not provide.</summary>
    public bool NeedsMissingResource { get; init; }

    /// <summary>Whether the commit also adds the tombstone annotation.</summary>
    public bool Deletes { get; init; }
}

/// <summary>Changes that together cover every field of an EtcdCluster. Fields that have the same effect share a change.</summary>
internal static class FieldChanges
{
    public static readonly Dictionary<string, FieldChange> All = new()
    {
        ["size"] = new("{size: 2}"),
        ["version"] = new("{version: 3.6.14}"),
        ["larger volumes"] = new("{storage: {size: 2Gi}}"),
        ["smaller volumes"] = new("{storage: {size: 900Mi}}"),
        ["storage class"] = new("{storage: {storageClassName: fast}}"),
        ["ephemeral storage"] = new("{storage: {ephemeral: true, size: null}, backup: null, restore: null, hibernate: null}"),
        ["pod settings"] = new(
            """
            version: 3.5.33
            image:
              repository: registry.example/etcd
              tag: 3.5.33-0
              digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
              path: /bin
            resources: {requests: {cpu: 100m}, limits: {memory: 2Gi}}
            options:
              quotaBackendBytes: 256Mi
              autoCompaction: {mode: periodic, retention: 1h}
              snapshotCount: 5000
              heartbeatInterval: 200
              electionTimeout: 2000
              extraFlags: {metrics: extensive}
            nodeSelector: {disk: ssd}
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
            tolerations: [{key: dedicated, operator: Exists}]
            topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
            priorityClassName: system-cluster-critical
            imagePullSecrets: [{name: company-ca}]
            podLabels: {team: orders}
            podAnnotations: {example.com/team: orders}
            podTemplate: {spec: {terminationGracePeriodSeconds: 60}}
            """
        ),
        ["network policy"] = new("{networkPolicy: {clients: [{podSelector: {}}]}}"),
        ["optional TLS"] = new("{tls: {peer: {mode: Allowed}, client: {mode: Allowed}}, auth: null, importFrom: null}"),
        ["no TLS"] = new("{tls: null, auth: null}"),
        ["certificates"] = new(
            """
            tls: {duration: 720h, subjectAltNames: [etcd.example.com], clusterDomain: example.internal, rotate: now, overlap: 0s}
            importFrom: null
            """
        ),
        ["issuer"] = new($"{{tls: {{issuer: {{secret: {ClusterScenario.Issuer}}}}}, importFrom: null}}"),
        ["external certificates"] = new(
            "{tls: {certificates: {memberSecret: members, clientSecret: clients}}, auth: null, importFrom: null}"
        )
        {
            NeedsMissingResource = true,
        },
        ["users"] = new(
            """
            tls: {}
            importFrom: null
            auth:
              prune: true
              users: [{name: client, roles: [root]}, {name: shop, roles: [shop]}]
              roles: [{name: shop, permissions: [{prefix: /shop/}, {key: a, rangeEnd: c, type: Read}]}]
            """
        ),
        ["password"] = new(
            """
            tls: {}
            importFrom: null
            auth: {users: [{name: client, roles: [root]}, {name: shop, roles: [root], password: {secret: shop, key: etcd}}]}
            """
        )
        {
            NeedsMissingResource = true,
        },
        ["settings without a restart"] = new(
            """
            backup: {schedule: "0 5 * * *", timeZone: Europe/Berlin, keep: 3}
            maintenance: {schedule: "0 4 * * 0", timeZone: Asia/Kolkata}
            clientService: {type: ClusterIP, annotations: {example.com/team: orders}}
            keepHistory: true
            grace: 30s
            mode: report
            rolloutPolicy: Always
            """
        ),
        ["bucket"] = new($"{{backup: {{retain: {{daily: 7, weekly: 4, monthly: 3}}, s3: {Bucket()}}}}}") { NeedsMissingResource = true },
        ["restore"] = new("{restore: {file: snapshot-1.db}, importFrom: null}"),
        ["restore from a PVC"] = new("{restore: {file: other.db, claim: other}, importFrom: null}") { NeedsMissingResource = true },
        ["restore from a bucket"] = new($"{{restore: {{file: other.db, s3: {Bucket()}}}, importFrom: null}}")
        {
            NeedsMissingResource = true,
        },
        ["copy"] = new("{restore: {file: null, endpoint: 'https://old.example:2379', clientSecret: old}, importFrom: null}")
        {
            NeedsMissingResource = true,
        },
        ["copy with users"] = new(
            "{restore: {file: null, endpoint: 'http://old.example:2379', rootPassword: {secret: old, key: root}}, tls: {}, auth: {}, "
                + "importFrom: null}"
        )
        {
            NeedsMissingResource = true,
        },
        ["import"] = new("{importFrom: {endpoint: 'https://old.example:2379', clientSecret: old}, tls: null, auth: null, restore: null}")
        {
            NeedsMissingResource = true,
        },
        ["suspension"] = new("{suspend: true}"),
        ["hibernation"] = new("{hibernate: true}"),
        ["resumption"] = new("{hibernate: false, suspend: false}"),
        ["deletion"] = new("{deletionPolicy: Delete}") { Deletes = true },
        ["deletion with volumes"] = new("{deletionPolicy: Delete, deleteVolumes: true}") { Deletes = true },
    };

    /// <summary>Returns the paths of all fields that the change sets, such as <c>storage.size</c>.</summary>
    public static IEnumerable<string> ListPaths(FieldChange change) => ListPaths(ScenarioScript.ParseFields(change.Fields), "");

    private static IEnumerable<string> ListPaths(JsonNode? node, string prefix) =>
        node switch
        {
            JsonObject fields => fields
                .Where(field => field.Value is not null)
                .SelectMany(field => ListPaths(field.Value, $"{prefix}{field.Key}.").Append($"{prefix}{field.Key}")),
            JsonArray items => items.SelectMany(item => ListPaths(item, prefix)),
            _ => [],
        };

    private static string Bucket() => ManifestText.Parse(EtcdManifestWithEverything.Text)["spec"]!["backup"]!["s3"]!.ToJsonString();
}
