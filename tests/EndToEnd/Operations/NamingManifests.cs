namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Manifests with a single pod that use the fields that name an image, an object or a node label.</summary>
internal static partial class NamingManifests
{
    public const string NodeLabel = "known-label=known-value";

    public const string Objects = """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: known-claim}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        ---
        {apiVersion: v1, kind: Secret, metadata: {name: known-secret}, stringData: {known-key: a, password: a-long-enough-password}}
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: known-map}, data: {known-key: a}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: known-account}}
        """;

    private const string Placement = """
        nodeSelector: {known-label: known-value}
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: known-label, operator: In, values: [known-value]}]}]
        topologySpreadConstraints: [{topologyKey: known-label, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]
        imagePullSecrets: [{name: known-secret}]
        """;

    private const string PodSpec = """
        serviceAccountName: known-account
        initContainers: [{name: prepare, image: images.example/busybox, command: ["true"]}]
        containers:
          - name: helper
            image: images.example/busybox
            command: [sh, -c, "trap exit TERM; sleep 9999 & wait"]
            envFrom: [{secretRef: {name: known-secret}}, {configMapRef: {name: known-map}}]
            env:
              - {name: A, valueFrom: {secretKeyRef: {name: known-secret, key: known-key}}}
              - {name: B, valueFrom: {configMapKeyRef: {name: known-map, key: known-key}}}
        volumes:
          - {name: a, secret: {secretName: known-secret, items: [{key: known-key, path: a}]}}
          - {name: b, configMap: {name: known-map}}
          - {name: c, projected: {sources: [{secret: {name: known-secret}}]}}
          - {name: d, persistentVolumeClaim: {claimName: known-claim}}
        """;

    public static string Create(string kind) =>
        kind switch
        {
            "EtcdCluster" => CreateDatabase(kind, "etcd", $"version: {Binaries.Etcd(Binaries.Newest)}"),
            "Valkey" => CreateDatabase(
                kind,
                "valkey",
                "version: 9.1.0\nresources: {limits: {memory: 256Mi}}\nauth: {secretName: known-secret}"
            ),
            "Alertmanager" => CreateServer(kind, "v1", "alertmanager"),
            "PrometheusAgent" => CreateServer(kind, "v1alpha1", "prometheus") + "  remoteWrite: [{url: 'http://127.0.0.1:9/write'}]\n",
            _ => CreateServer(kind, "v1", "prometheus"),
        };

    /// <summary>Returns one variant of the manifest for each name that it contains.</summary>
    public static IEnumerable<(string Typo, string Manifest)> Misspell(string manifest) =>
        Name().Matches(manifest).Select(name => ($"{name.Value}x", manifest.Insert(name.Index + name.Length, "x")));

    private static string CreateDatabase(string kind, string image, string fields) =>
        Format(
            "gitops-operator.dev/v1alpha1",
            kind,
            $"image: {{repository: images.example/{image}}}\nsize: 1\nstorage: {{size: 1Gi}}\n{fields}\n"
                + $"podTemplate:\n  spec:\n{Indent(Indent(PodSpec))}"
        );

    private static string CreateServer(string kind, string apiVersion, string image) =>
        Format(
            $"monitoring.coreos.com/{apiVersion}",
            kind,
            $$"""
            image: images.example/{{image}}:v{{Binaries.FindLatest(image)}}
            version: v{{Binaries.FindLatest(image)}}
            replicas: 1
            storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi} } } } }
            secrets: [known-secret]
            configMaps: [known-map]
            {{PodSpec}}
            """
        );

    private static string Format(string apiVersion, string kind, string spec) =>
        $"apiVersion: {apiVersion}\nkind: {kind}\nmetadata:\n  name: main\nspec:\n{Indent(spec)}\n{Indent(Placement)}\n";

    private static string Indent(string lines) => "  " + lines.ReplaceLineEndings("\n  ");

    [GeneratedRegex(@"known-[a-z]+|images\.example/[a-z]+")]
    private static partial Regex Name();
}
