using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Timers;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>Keeps the operator's connections to one cluster consistent with the cluster's pods and certificates.</summary>
internal sealed class MemberConnections(EtcdEndpoints endpoints, EtcdNames names, EtcdHistory history)
{
    public void SetClientIdentities(Dictionary<int, PodLive?> podByIndex, EtcdCertificates? certificates)
    {
        foreach (var (index, pod) in podByIndex)
        {
            var identity = pod is { ServesTls: true } ? certificates?.FindIdentity() : null;
            endpoints.SetIdentity(names.GetClientUrl(index), identity);
        }
    }

    /// <summary>A member presents its certificate only during the TLS handshake, so the next observation needs a new connection.</summary>
    public void CloseIfAwaitingNewCertificate(CertificatesLive? certificates)
    {
        if (certificates is null)
        {
            return;
        }

        foreach (var (index, certificate) in certificates.Members)
        {
            if (!certificate.IsLoaded)
            {
                endpoints.Close(names.GetClientUrl(index));
            }
        }
    }

    public void CloseAllExcept(IEnumerable<string> runningUrls)
    {
        var urls = runningUrls.ToHashSet(StringComparer.Ordinal);
        foreach (var staleUrl in history.QueriedUrls.Except(urls))
        {
            endpoints.Close(staleUrl);
        }

        history.QueriedUrls = urls;
    }
}
