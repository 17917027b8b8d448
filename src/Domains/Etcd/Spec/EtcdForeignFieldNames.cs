using System.Collections.Frozen;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// Suggests the equivalent field when a manifest uses a field name from another etcd operator or a Helm chart. The hints cover the CoreOS,
/// etcd-io and Cozystack operators, etcd-druid and the Bitnami chart.
/// </summary>
internal static class EtcdForeignFieldNames
{
    private const string Size = "use size to set the number of members";
    private const string Image = "use image: {repository: …, tag: …, digest: …}";
    private const string Storage = "use storage: {size: 8Gi, storageClassName: …}";
    private const string Pods =
        "set podLabels, podAnnotations, nodeSelector, affinity, tolerations and resources directly under spec. For other pod settings, "
        + Template;
    private const string Template = "use podTemplate: {spec: {…}}";
    private const string Container = "use podTemplate: {spec: {containers: [{name: etcd, …}]}} to configure the etcd container";
    private const string Service = "use clientService: {type: …, annotations: {…}} to configure the client Service";
    private const string Flags = "use options for common etcd settings, and options.extraFlags for other flags";
    private const string Tls = "set tls: {} to have the operator issue the certificates";

    private static readonly FrozenDictionary<string, string> Equivalents = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
    {
        ["replicas"] = Size,
        ["replicaCount"] = Size,
        ["members"] = Size,
        ["clusterSize"] = Size,
        ["repository"] = Image,
        ["baseImage"] = Image,
        ["imageRegistry"] = Image,
        ["tag"] = "use image.tag",
        ["imageTag"] = "use image.tag",
        ["etcdVersion"] = "use version to set the etcd version",
        ["storageSpec"] = Storage,
        ["persistence"] = Storage,
        ["volumeClaimTemplate"] = Storage,
        ["volumeClaimTemplates"] = Storage,
        ["persistentVolumeClaimSpec"] = Storage,
        ["storageCapacity"] = "use storage.size",
        ["storageClass"] = "use storage.storageClassName",
        ["storageClassName"] = "use storage.storageClassName",
        ["emptyDir"] = "use storage: {ephemeral: true}",
        ["pod"] = Pods,
        ["template"] = Pods,
        ["labels"] = "use podLabels to set pod labels",
        ["annotations"] = "use podAnnotations to set pod annotations",
        ["podMetadata"] = "use podLabels and podAnnotations",
        ["additionalArgs"] = Flags,
        ["schedulingConstraints"] = "use topologySpreadConstraints and affinity",
        ["paused"] = "set suspend: true to pause reconciliation",
        ["pause"] = "set suspend: true to pause reconciliation",
        ["quota"] = "use options.quotaBackendBytes",
        ["quotaBackendBytes"] = "use options.quotaBackendBytes",
        ["autoCompaction"] = "use options.autoCompaction",
        ["autoCompactionMode"] = "use options.autoCompaction: {mode: …, retention: …}",
        ["autoCompactionRetention"] = "use options.autoCompaction: {mode: …, retention: …}",
        ["heartbeatInterval"] = "use options.heartbeatInterval",
        ["electionTimeout"] = "use options.electionTimeout",
        ["snapshotCount"] = "use options.snapshotCount",
        ["etcdOptions"] = Flags,
        ["etcdEnv"] = Flags,
        ["extraArgs"] = Flags,
        ["extraFlags"] = Flags,
        ["etcd"] = Flags,
        ["static"] = Tls,
        ["provider"] = Tls,
        ["issuerRef"] =
            "configure cert-manager to store the certificates or the CA in Secrets. Then reference those Secrets in "
            + "certificates: {…} or issuer: {secret: …} (see docs/etcd/tls.md)",
        ["certificates"] = "use tls.certificates: {memberSecret: …, clientSecret: …} for externally issued certificates",
        ["peerSecret"] = "use memberSecret, because members present the same certificate to peers and clients",
        ["serverSecret"] = "use memberSecret, because members present the same certificate to peers and clients",
        ["peerTLS"] = Tls,
        ["clientTLS"] = Tls,
        ["passwordSecret"] = "passwords are not supported. Users authenticate with client certificates that the operator issues",
        ["enableAuth"] = "use auth: {users: […], roles: […]} to enable authentication",
        ["authSecretRef"] = "use auth: {users: […], roles: […]} to enable authentication",
        ["rootSecret"] = "the root user is reserved for the operator and has no password",
        ["rootPassword"] = "to copy a cluster that has a root password, use restore: {endpoint: …, rootPassword: {secret: …}}",
        ["enabled"] =
            "to enable a feature with its defaults, add an empty mapping such as tls: {}. To disable the feature, omit the mapping",
        ["store"] = "use backup.s3: {bucket: …} to upload snapshots to an object store",
        ["fullSnapshotSchedule"] = "use backup.schedule",
        ["defragmentationSchedule"] = "use maintenance.schedule",
        ["retention"] = "use backup.keep to set the number of snapshots to keep",
        ["bootstrap"] = "use restore: {file: …, claim: …} to create the cluster from a snapshot",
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
        ["headlessServiceTemplate"] = "the operator manages the headless Service, so you cannot customize it",
        ["metadata"] = "use podLabels and podAnnotations",
        ["hostNetwork"] = "host networking is not supported, because each member is reached by its own DNS name",
        ["podDisruptionBudgetTemplate"] =
            "the PodDisruptionBudget cannot be customized, because the operator derives it from the number of voting members",
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    public static string? FindFieldHint(string field) => Equivalents.GetValueOrDefault(field);
}
