namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>Volume sources, each with the field that makes Kubernetes reject it. Valid sources have no field.</summary>
internal static class VolumeCases
{
    private const string Iscsi = "targetPortal: portal, iqn: 'iqn.2001-04.com.example:disk'";
    private const string Claim = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}";
    private const string Template = "ephemeral.volumeClaimTemplate";

    public static readonly (string Source, string? Field)[] All =
    [
        ("emptyDir: null", null),
        ("emptyDir: {}, nfs: null", null),
        ("emptyDir: {}, secret: {secretName: a}", "secret"),
        ("iscsi: {targetPortal: portal, iqn: o, lun: 3}", "iscsi.iqn"),
        ("iscsi: {targetPortal: portal, iqn: iqn.2001-04.com.example, lun: 3}", "iscsi.iqn"),
        ("iscsi: {targetPortal: portal, iqn: eui.02004567A425678D, lun: 0}", null),
        ($"iscsi: {{{Iscsi}, lun: 255, initiatorName: null}}", null),
        ($"iscsi: {{{Iscsi}, lun: 256}}", "iscsi.lun"),
        ($"iscsi: {{{Iscsi}, lun: 0, initiatorName: ''}}", "iscsi.initiatorName"),
        ($"iscsi: {{{Iscsi}, lun: 0, chapAuthSession: true}}", "iscsi.secretRef"),
        ($"iscsi: {{{Iscsi}, lun: 0, chapAuthSession: true, secretRef: {{}}}}", null),
        ($"iscsi: {{targetPortal: {new string('p', 60)}, iqn: eui.02004567A425678D, initiatorName: eui.02004567A425678D, lun: 0}}", "name"),
        ("fc: {targetWWNs: [a], lun: null}", "fc.lun"),
        ("fc: {targetWWNs: [a], lun: 256}", "fc.lun"),
        ("fc: {wwids: [a], lun: 256}", null),
        ("awsElasticBlockStore: {volumeID: a, partition: 256}", "awsElasticBlockStore.partition"),
        ("gcePersistentDisk: {pdName: ''}", "gcePersistentDisk.pdName"),
        ("azureDisk: {diskName: a, diskURI: 'https://a', kind: ''}", "azureDisk.kind"),
        ("azureDisk: {diskName: a, diskURI: /subscriptions/a, kind: Managed}", null),
        ("cephfs: {monitors: []}", "cephfs.monitors"),
        ("cinder: {volumeID: a, secretRef: {name: null}}", "cinder.secretRef"),
        ("csi: {driver: a_b}", "csi.driver"),
        ("csi: {driver: Example.com}", null),
        ("csi: {driver: a, nodePublishSecretRef: {}}", "csi.nodePublishSecretRef"),
        ("flexVolume: {driver: a, options: {a.K8s.io/b: c}}", "flexVolume.options"),
        ("flexVolume: {driver: a, options: {myk8s.io/b: c, a/b.k8s.io: c}}", null),
        ("flocker: {datasetName: null}", "flocker.datasetName"),
        ("flocker: {datasetName: a/b}", "flocker.datasetName"),
        ("gitRepo: {repository: a, directory: /a}", "gitRepo.directory"),
        ("gitRepo: {repository: a, directory: ..a}", null),
        ("hostPath: {path: /a/../b}", "hostPath.path"),
        ("nfs: {server: a, path: exports}", "nfs.path"),
        ("nfs: {server: a, path: /exports}", null),
        ("quobyte: {registry: 'a:1,b', volume: a}", "quobyte.registry"),
        ("quobyte: {registry: 'a:1,[::1]:http', volume: a}", null),
        ("storageos: {volumeName: a.b}", "storageos.volumeName"),
        ("persistentVolumeClaim: {claimName: ''}", "persistentVolumeClaim.claimName"),
        ("configMap: {name: null}", "configMap.name"),
        ("configMap: {name: a, defaultMode: 644}", "configMap.defaultMode"),
        ("secret: {secretName: a, defaultMode: 511, items: [{key: a, path: a..b/..c}, {key: b, path: a..b/..c}]}", null),
        ("secret: {secretName: a, items: [{key: a, path: ..a}]}", "secret.items[0].path"),
        ("secret: {secretName: a, items: [{key: a, path: a, mode: -1}]}", "secret.items[0].mode"),
        ("downwardAPI: {items: [{path: a, fieldRef: null}]}", "downwardAPI.items[0].fieldRef"),
        ("downwardAPI: {items: [{path: a, fieldRef: {fieldPath: spec.nodeName}}]}", "downwardAPI.items[0].fieldRef.fieldPath"),
        (
            "downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.uid, apiVersion: v2}}]}",
            "downwardAPI.items[0].fieldRef.apiVersion"
        ),
        ("downwardAPI: {items: [{path: a, fieldRef: {fieldPath: \"metadata.labels['team']\"}}]}", null),
        (Resource("resource: limits.cpu"), "downwardAPI.items[0].resourceFieldRef.containerName"),
        (Resource("containerName: a, resource: cpu"), "downwardAPI.items[0].resourceFieldRef.resource"),
        (Resource("containerName: a, resource: limits.cpu, divisor: 1Mi"), "downwardAPI.items[0].resourceFieldRef.divisor"),
        (Resource("containerName: a, resource: limits.cpu, divisor: 1000m"), null),
        (Resource("containerName: a, resource: requests.hugepages-2Mi, divisor: 1Mi"), null),
        ("projected: {sources: [{}, {serviceAccountToken: {path: a, expirationSeconds: 600}}]}", null),
        (
            "projected: {sources: [{serviceAccountToken: {path: a, expirationSeconds: 599}}]}",
            "projected.sources[0].serviceAccountToken.expirationSeconds"
        ),
        ("projected: {sources: [{secret: {name: a}, configMap: {name: a}}]}", "projected.sources[0].configMap"),
        ("projected: {sources: [{secret: {name: a, items: [{key: a, path: a}, {key: b, path: a}]}}]}", "projected.sources"),
        (Ephemeral($"metadata: {{labels: {{team: a}}, name: null}}, spec: {{{Claim}, storageClassName: ''}}"), null),
        (Ephemeral($"metadata: {{name: a}}, spec: {{{Claim}}}"), $"{Template}.metadata.name"),
        (Ephemeral($"metadata: {{labels: {{team: a b}}}}, spec: {{{Claim}}}"), $"{Template}.metadata.labels"),
        (Ephemeral($"metadata: {{annotations: {{a b: c}}}}, spec: {{{Claim}}}"), $"{Template}.metadata.annotations"),
        (Ephemeral($"spec: {{{Claim}, storageClassName: Fast}}"), $"{Template}.spec.storageClassName"),
        (Ephemeral($"spec: {{{Claim}, selector: {{matchLabels: {{team: a b}}}}}}"), $"{Template}.spec.selector.matchLabels"),
        (Ephemeral($"spec: {{{Claim}, dataSource: {{kind: VolumeSnapshot, name: a}}}}"), $"{Template}.spec.dataSource.kind"),
        (Ephemeral("spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: null}}}"), $"{Template}.spec"),
        (Ephemeral("spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: '0'}}}"), $"{Template}.spec.resources"),
        (
            Ephemeral("spec: {accessModes: [ReadWriteOncePod, ReadOnlyMany], resources: {requests: {storage: 1Gi}}}"),
            $"{Template}.spec.accessModes"
        ),
    ];

    private static string Resource(string fields) => $"downwardAPI: {{items: [{{path: a, resourceFieldRef: {{{fields}}}}}]}}";

    private static string Ephemeral(string fields) => $"ephemeral: {{volumeClaimTemplate: {{{fields}}}}}";
}
