using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.importFrom</c>.</summary>
internal static class EtcdImportReader
{
    private const string Allowed =
        "give {endpoint: URL} of the etcd that is taken over, and clientSecret: NAME where it serves clients over TLS";
    private const string EndpointAllowed = "give the URL of the etcd that is taken over, such as http://old-client.shop.svc:2379";
    private const string SecretAllowed = "give the name of a Secret with tls.crt, tls.key and ca.crt to connect with";

    public static OtherEtcd? Read(Fields spec)
    {
        if (spec.Nested("importFrom", Allowed) is not { } import)
        {
            return null;
        }

        var endpoint = import.RequiredText(
            "endpoint",
            EndpointAllowed,
            EtcdObjectStoreReader.IsServer,
            "is no address of an etcd",
            EtcdRules.Import
        );
        var secret = import.Text("clientSecret", SecretAllowed, MetadataStyle.Object.IsName, "is no name of a Secret", EtcdRules.Import);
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

        import.Close(EtcdWordsOfOthers.Here);
        return endpoint is null ? null : new(endpoint, secret);
    }
}
