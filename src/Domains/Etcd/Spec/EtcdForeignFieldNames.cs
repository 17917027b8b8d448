using System.Collections.Frozen;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// Suggests the equivalent field when a manifest uses a field name from another etcd operator or a Helm chart. The hints cover the CoreOS,
/// etcd-io and Cozystack operators, etcd-druid and the Bitnami chart.
/// </summary>
internal static class EtcdForeignFieldNames
{
    private const string Size = "the number of members is size";
    private const string Image = "the image is image: {repository: …, tag: …, digest: …}";
    private const string Storage = "a volume is storage: {size: 8Gi, storageClassName: …}";
    private const string Pods =
        "what is said of pods stands in spec itself (podLabels, podAnnotations, nodeSelector, affinity, tolerations, resources), and all "
        + Template;
    private const string Template = "further fields of a pod are podTemplate: {spec: {…}}";
    private const string Container = "fields of etcd's container are podTemplate: {spec: {containers: [{name: etcd, …}]}}";
    private const string Service = "the Service for clients is clientService: {type: …, annotations: {…}}";
    private const string Flags = "etcd's settings are options, and any other flag is options.extraFlags";
    private const string Tls = "certificates are the operator's work: tls: {} asks for them";

    private static readonly FrozenDictionary<string, string> Words = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
    {
        ["replicas"] = Size,
        ["replicaCount"] = Size,
        ["members"] = Size,
        ["clusterSize"] = Size,
        ["repository"] = Image,
        ["baseImage"] = Image,
        ["imageRegistry"] = Image,
        ["tag"] = "the image's tag is image.tag",
        ["imageTag"] = "the image's tag is image.tag",
        ["etcdVersion"] = "the release is version",
        ["storageSpec"] = Storage,
        ["persistence"] = Storage,
        ["volumeClaimTemplate"] = Storage,
        ["volumeClaimTemplates"] = Storage,
        ["persistentVolumeClaimSpec"] = Storage,
        ["storageCapacity"] = "the size of a volume is storage.size",
        ["storageClass"] = "the class of a volume is storage.storageClassName",
        ["storageClassName"] = "the class of a volume is storage.storageClassName",
        ["emptyDir"] = "storage that goes with its pod is storage: {ephemeral: true}",
        ["pod"] = Pods,
        ["template"] = Pods,
        ["labels"] = "labels of the pods are podLabels",
        ["annotations"] = "annotations of the pods are podAnnotations",
        ["schedulingConstraints"] = "constraints are topologySpreadConstraints and affinity",
        ["paused"] = "to stop changes is suspend: true",
        ["pause"] = "to stop changes is suspend: true",
        ["quota"] = "the quota is options.quotaBackendBytes",
        ["quotaBackendBytes"] = "the quota is options.quotaBackendBytes",
        ["autoCompaction"] = "compaction is options.autoCompaction",
        ["autoCompactionMode"] = "compaction is options.autoCompaction: {mode: …, retention: …}",
        ["autoCompactionRetention"] = "compaction is options.autoCompaction: {mode: …, retention: …}",
        ["heartbeatInterval"] = "the interval is options.heartbeatInterval",
        ["electionTimeout"] = "the timeout is options.electionTimeout",
        ["snapshotCount"] = "the count is options.snapshotCount",
        ["etcdOptions"] = Flags,
        ["etcdEnv"] = Flags,
        ["extraArgs"] = Flags,
        ["extraFlags"] = Flags,
        ["etcd"] = Flags,
        ["static"] = Tls,
        ["provider"] = Tls,
        ["issuerRef"] =
            "cert-manager puts certificates, or an authority, into Secrets, which certificates: {…} or issuer: {secret: …} names "
            + "(docs/etcd/tls.md)",
        ["certificates"] = "certificates from elsewhere are tls.certificates: {memberSecret: …, clientSecret: …}",
        ["peerSecret"] = "peers and clients of a member see one certificate, that of memberSecret",
        ["serverSecret"] = "peers and clients of a member see one certificate, that of memberSecret",
        ["peerTLS"] = Tls,
        ["clientTLS"] = Tls,
        ["passwordSecret"] = "users are known by their certificates, which the operator makes",
        ["enableAuth"] = "etcd's authentication is auth: {users: […], roles: […]}",
        ["authSecretRef"] = "etcd's authentication is auth: {users: […], roles: […]}",
        ["rootSecret"] = "the user root is this operator's, and has no password",
        ["enabled"] =
            "what a document has is switched on: an empty mapping, such as tls: {}, asks for the defaults, and without it there is none",
        ["store"] = "snapshots go to an object store by backup.s3: {bucket: …}",
        ["fullSnapshotSchedule"] = "the schedule is backup.schedule",
        ["defragmentationSchedule"] = "the schedule is maintenance.schedule",
        ["retention"] = "how many snapshots are kept is backup.keep",
        ["bootstrap"] = "the snapshot that a cluster begins with is restore: {file: …, claim: …}",
        ["securityContext"] = Template,
        ["podSecurityContext"] = Template,
        ["containerSecurityContext"] = Container,
        ["serviceAccountName"] = Template,
        ["serviceAccount"] = Template,
        ["runtimeClassName"] = Template,
        ["terminationGracePeriodSeconds"] = Template,
        ["hostAliases"] = Template,
        ["initContainers"] = Template,
        ["sidecars"] = Template,
        ["containers"] = Template,
        ["extraVolumes"] = Template,
        ["volumes"] = Template,
        ["env"] = Container,
        ["extraEnv"] = Container,
        ["extraEnvVars"] = Container,
        ["volumeMounts"] = Container,
        ["extraVolumeMounts"] = Container,
        ["livenessProbe"] = Container,
        ["readinessProbe"] = Container,
        ["service"] = Service,
        ["serviceTemplate"] = Service,
        ["headlessServiceTemplate"] = "the Service that members find each other by is the operator's own",
        ["metadata"] = "labels and annotations of pods are podLabels and podAnnotations",
        ["hostNetwork"] = "the network of the node is not supported: members are reached by names of their own",
        ["podDisruptionBudgetTemplate"] = "a disruption budget is not supported here: the operator keeps one that follows the voters",
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the hint for a third-party field name, or null if the name is unknown.</summary>
    public static string? FindFieldHint(string field) => Words.GetValueOrDefault(field);
}
