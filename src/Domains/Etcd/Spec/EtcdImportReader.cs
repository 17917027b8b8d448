using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.importFrom</c>.</summary>
internal static class EtcdImportReader
{
    public static OtherEtcd? Read(SpecSection spec)
    {
        if (spec.GetSection("importFrom") is not { } import)
        {
            return null;
        }

        if (spec.Has("restore"))
        {
            spec.Error("importFrom", "contradicts restore: a cluster begins with one of them; remove the other", EtcdRules.Import);
        }

        if (spec.Has("tls"))
        {
            spec.Error(
                "importFrom",
                "contradicts tls: the members of both clusters talk in plain text while one takes the other over. Remove tls; once the "
                    + "cluster has been taken over, remove importFrom and give tls again",
                EtcdRules.Import
            );
        }

        return import["endpoint"].Text is { } endpoint ? new(endpoint, import["clientSecret"].Text) : null;
    }
}
