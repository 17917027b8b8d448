using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>Derives the object names and addresses of an etcd cluster from the cluster name and the member index.</summary>
public readonly record struct EtcdNames(ClusterKey Cluster) : ICertificateNames
{
    /// <summary>
    /// The value of the role label on voter pods and their pod templates. Only pods with this label receive client traffic. The label is
    /// not set on learners or on members that are about to be removed.
    /// </summary>
    public const string VoterRole = "voter";

    /// <summary>
    /// The pod annotation that contains the PEM certificates of the trusted CAs. etcd reads these certificates only at startup, so the
    /// operator stores them in the pod template.
    /// </summary>
    public const string TrustAnnotation = "gitops-operator.dev/trusted-authorities";

    public const string TrustedKeysAnnotation = "gitops-operator.dev/trusted-keys";

    private const string HttpPrefix = "http://";
    private const string HttpsPrefix = "https://";
    private const string PeerSuffix = "-peers";
    private const string SnapshotsSuffix = "-snapshots";

    public const int PeerPort = 2380;
    public const int ClientPort = 2379;
    public const int MetricsPort = 2381;

    /// <summary>The headless Service that selects all members, including members that are not ready.</summary>
    public string PeerService => Cluster.Name + PeerSuffix;

    public string ClientService => $"{Cluster.Name}-client";

    public string ConnectionSecret => $"{Cluster.Name}-connection";

    public string DisruptionBudget => $"{Cluster.Name}-voters";

    public string NetworkPolicy => $"{Cluster.Name}-members";

    /// <summary>The cluster's record ConfigMap, which holds the <see cref="EtcdRecord"/>.</summary>
    public string Record => $"{Cluster.Name}-record";

    public string SnapshotPod => $"{Cluster.Name}-snapshot";

    public string RestorePod => $"{Cluster.Name}-restore";

    public string SnapshotRequest => $"{Cluster.Name}-snapshot-request";

    /// <summary>The PVC that stores snapshots. The operator deletes this PVC only if a user specifically approves its deletion.</summary>
    public string SnapshotClaim => Cluster.Name + SnapshotsSuffix;

    public static ClusterKey? ParseSnapshotClaim(string @namespace, string claimName)
    {
        var isSnapshotClaim = claimName.EndsWith(SnapshotsSuffix, StringComparison.Ordinal) && claimName.Length > SnapshotsSuffix.Length;
        return isSnapshotClaim ? new("etcd", @namespace, claimName[..^SnapshotsSuffix.Length]) : null;
    }

    /// <summary>Returns the member's name in etcd, which is also the name of its StatefulSet.</summary>
    public string GetMemberName(int memberIndex) => string.Create(CultureInfo.InvariantCulture, $"{Cluster.Name}-{memberIndex}");

    public string GetPodName(int memberIndex) => $"{GetMemberName(memberIndex)}-0";

    public int? ParseMemberIndex(string name) => TryParseTrailingIndex(name, out var index) && GetMemberName(index) == name ? index : null;

    private static bool TryParseTrailingIndex(string name, out int memberIndex)
    {
        var lastSegment = name.AsSpan(name.LastIndexOf('-') + 1);
        return int.TryParse(lastSegment, NumberStyles.None, CultureInfo.InvariantCulture, out memberIndex);
    }

    /// <summary>
    /// Returns the name of the member's PVC. The StatefulSet controller derives this name from the <c>data</c> volume claim template.
    /// </summary>
    public string GetClaimName(int memberIndex) => $"data-{GetMemberName(memberIndex)}-0";

    /// <summary>
    /// Returns true if a PVC could be the data volume of an etcd member or the snapshot PVC of a cluster. Many unrelated PVCs have such
    /// names, so the PVC must also have the cluster label.
    /// </summary>
    public static bool MayBeEtcdClaim(V1ObjectMeta claim)
    {
        var hasMatchingName =
            claim.Name.StartsWith("data-", StringComparison.Ordinal) || claim.Name.EndsWith(SnapshotsSuffix, StringComparison.Ordinal);
        return hasMatchingName && claim.Labels is { } labels && labels.ContainsKey(ObjectLabels.Cluster);
    }

    public string GetBootName(int memberIndex) => $"{GetMemberName(memberIndex)}-boot";

    /// <summary>The Secret that contains the certificates and private key of the cluster's CA.</summary>
    public string Authority => Cluster.Name + EtcdSecretSuffixes.Authority;

    public string ClientCertificate => Cluster.Name + EtcdSecretSuffixes.Client;

    public string GetUserSecretName(string user) => user == EtcdAuth.Client ? ClientCertificate : $"{UserPrefix}{user}";

    public string? ParseSecretUser(string name) => name.StartsWith(UserPrefix, StringComparison.Ordinal) ? name[UserPrefix.Length..] : null;

    private string UserPrefix => Cluster.Name + EtcdSecretSuffixes.User;

    public string OperatorCertificate => Cluster.Name + EtcdSecretSuffixes.Operator;

    public string GetMemberSecretName(int memberIndex) =>
        string.Create(CultureInfo.InvariantCulture, $"{Cluster.Name}{EtcdSecretSuffixes.Member}{memberIndex}");

    string ICertificateNames.Product => "etcd";

    CertificateHolder ICertificateNames.HistoryHolder => new CertificateHolder.Operator();

    public string GetSecretName(CertificateHolder holder) =>
        holder switch
        {
            CertificateHolder.Member(var index) => GetMemberSecretName(index),
            CertificateHolder.Clients => ClientCertificate,
            CertificateHolder.User(var name, _) => GetUserSecretName(name),
            CertificateHolder.Operator => OperatorCertificate,
        };

    public string DescribeHolder(CertificateHolder holder) =>
        holder switch
        {
            CertificateHolder.Member(var index) => GetMemberName(index),
            CertificateHolder.Clients => "clients",
            CertificateHolder.User(var name, _) => $"user {name}",
            CertificateHolder.Operator => "the operator",
        };

    public int? ParseSecretIndex(string name) =>
        TryParseTrailingIndex(name, out var index) && GetMemberSecretName(index) == name ? index : null;

    public string GetPodHost(int memberIndex) => $"{GetPodName(memberIndex)}.{PeerService}.{Cluster.Namespace}.svc";

    public static bool IsEncrypted(string url) => url.StartsWith(HttpsPrefix, StringComparison.Ordinal);

    /// <param name="encrypted">True if the URL uses TLS. TLS and plain text use the same port.</param>
    public string GetPeerUrl(int memberIndex, bool encrypted = false) => FormatUrl(memberIndex, PeerPort, encrypted);

    /// <inheritdoc cref="GetPeerUrl"/>
    public string GetClientUrl(int memberIndex, bool encrypted = false) => FormatUrl(memberIndex, ClientPort, encrypted);

    public string GetMetricsUrl(int memberIndex) =>
        string.Create(CultureInfo.InvariantCulture, $"http://{GetPodHost(memberIndex)}:{MetricsPort}");

    public int? ParsePeerIndex(string peerUrl)
    {
        var isEncrypted = IsEncrypted(peerUrl);
        var prefixBeforeIndex = $"{GetSchemePrefix(isEncrypted)}{Cluster.Name}-";
        if (!peerUrl.StartsWith(prefixBeforeIndex, StringComparison.Ordinal))
        {
            return null;
        }

        var textFromIndex = peerUrl.AsSpan(prefixBeforeIndex.Length);
        var indexLength = textFromIndex.IndexOf('-');
        if (indexLength <= 0 || !int.TryParse(textFromIndex[..indexLength], NumberStyles.None, CultureInfo.InvariantCulture, out var index))
        {
            return null;
        }

        return GetPeerUrl(index, isEncrypted) == peerUrl ? index : null;
    }

    public static ClusterKey? ParsePeerCluster(string peerUrl)
    {
        var host = Uri.TryCreate(peerUrl, UriKind.Absolute, out var url) ? url.Host : "";
        if (host.Split('.') is not [_, var serviceName, var @namespace, "svc"])
        {
            return null;
        }

        if (!serviceName.EndsWith(PeerSuffix, StringComparison.Ordinal))
        {
            return null;
        }

        var cluster = new ClusterKey("etcd", @namespace, serviceName[..^PeerSuffix.Length]);
        var isMemberUrl = new EtcdNames(cluster).ParsePeerIndex(peerUrl) is not null;
        return isMemberUrl ? cluster : null;
    }

    private string FormatUrl(int memberIndex, int port, bool isEncrypted) =>
        string.Create(CultureInfo.InvariantCulture, $"{GetSchemePrefix(isEncrypted)}{GetPodHost(memberIndex)}:{port}");

    private static string GetSchemePrefix(bool isEncrypted) => isEncrypted ? HttpsPrefix : HttpPrefix;
}
