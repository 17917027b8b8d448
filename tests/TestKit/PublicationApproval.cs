using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.TestKit;

/// <summary>Approves the publication of a cluster without credentials, for tests that only need such a Service.</summary>
public static class PublicationApproval
{
    public static string Compute(ClusterKey cluster, string type, string annotations = "{}", string? clients = null) =>
        new Protections(new(type, annotations), clients, TlsMode.Disabled, RequiresCredential: false)
        {
            ListsClients = clients is not null,
        }.ComputeApprovalDigest(cluster);
}
