using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

internal static class EtcdImportReader
{
    public static ExternalEtcd? Read(SpecSection spec)
    {
        if (spec.GetSection("importFrom") is not { } import)
        {
            return null;
        }

        if (spec.Has("restore"))
        {
            spec.AddError(
                "importFrom",
                "importFrom and restore are mutually exclusive. Remove one of the two fields",
                EtcdValidationRules.Import
            );
        }

        if (spec.Has("tls"))
        {
            spec.AddError(
                "importFrom",
                "cannot be combined with tls, because new and original members communicate without TLS during the import. "
                    + "Remove tls for now. After the import has finished, remove importFrom and add tls again",
                EtcdValidationRules.Import
            );
        }

        return import["endpoint"].Text is { } endpoint ? new ExternalEtcd(endpoint, import["clientSecret"].Text) : null;
    }
}
