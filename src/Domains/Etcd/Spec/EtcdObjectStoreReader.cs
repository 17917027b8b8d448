using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>s3</c>, where a document names an object store.</summary>
internal static partial class EtcdObjectStoreReader
{
    private const string Allowed = "give {bucket: NAME}, and endpoint: URL where it is not Amazon's";
    private const string BucketAllowed = "give the name of a bucket: 3 to 63 lower-case letters, digits, hyphens and dots";
    private const string PrefixAllowed = "give what the names of objects begin with, such as production/";
    private const string RegionAllowed = "give the name of a region, such as eu-central-1";
    private const string EndpointAllowed = "give the URL of the store, such as https://s3.example.com";
    private const string SecretAllowed = "give the name of a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    private const string AuthoritiesAllowed = "give certificates of authorities in PEM, from -----BEGIN CERTIFICATE-----";

    private const int Longest = 200;

    public static EtcdObjectStore? Read(Fields parent)
    {
        if (parent.Nested("s3", Allowed) is not { } store)
        {
            return null;
        }

        var bucket = store.RequiredText("bucket", BucketAllowed, Bucket().IsMatch, "is none", EtcdRules.ObjectStore);
        var prefix = store.Text("prefix", PrefixAllowed, IsPrefix, "is none", EtcdRules.ObjectStore);
        var region = store.Text("region", RegionAllowed, IsRegion, "is none", EtcdRules.ObjectStore);
        var endpoint = store.Text("endpoint", EndpointAllowed, IsServer, "is none", EtcdRules.ObjectStore);
        var secret = store.Text("credentialsSecret", SecretAllowed, MetadataStyle.Object.IsName, "is none", EtcdRules.ObjectStore);
        var authorities = store.Text("caBundle", AuthoritiesAllowed);
        if (authorities is not null && TrustBundle.Read(authorities).Count == 0)
        {
            store.Error("caBundle", $"holds no certificate; {AuthoritiesAllowed}", EtcdRules.ObjectStore);
        }

        store.Close(EtcdWordsOfOthers.Here);
        if (bucket is null)
        {
            return null;
        }

        return new(bucket)
        {
            Prefix = prefix is null or "" || prefix.EndsWith('/') ? prefix ?? "" : prefix + "/",
            Region = region,
            Endpoint = endpoint,
            Secret = secret,
            Authorities = authorities,
        };
    }

    private static bool IsPrefix(string text) => text.Length <= Longest && Prefix().IsMatch(text);

    private static bool IsRegion(string text) => text.Length <= Longest && Region().IsMatch(text);

    /// <summary>The URL of a server, and of nothing below it.</summary>
    internal static bool IsServer(string text) =>
        text.Length <= Longest
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && (url.Scheme == Uri.UriSchemeHttps || url.Scheme == Uri.UriSchemeHttp)
        && url is { PathAndQuery: "/", UserInfo: "", Fragment: "" };

    [GeneratedRegex(@"\A[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\z", RegexOptions.CultureInvariant)]
    private static partial Regex Bucket();

    [GeneratedRegex(@"\A(?:[A-Za-z0-9._-]+/?)*\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex Prefix();

    [GeneratedRegex(@"\A[a-z0-9-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex Region();
}
