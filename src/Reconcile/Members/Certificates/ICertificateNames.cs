namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The names of a cluster's certificate Secrets.</summary>
public interface ICertificateNames
{
    ClusterKey Cluster { get; }

    /// <summary>The name of the database, with which the subject of a generated CA starts.</summary>
    string Product { get; }

    /// <summary>The Secret with the generated CA and its private key. No pod mounts this Secret.</summary>
    string Authority { get; }

    /// <summary>The holder whose Secret has the authoritative <see cref="TrustHistory"/>.</summary>
    CertificateHolder HistoryHolder { get; }

    string GetSecretName(CertificateHolder holder);

    string DescribeHolder(CertificateHolder holder);
}
