using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.restore</c>.</summary>
internal static partial class EtcdRestoreReader
{
    private const string Allowed =
        "give {file: snapshot-1.db}, and claim: NAME where it is another cluster's; or {endpoint: URL} of an etcd to copy";
    private const string FileAllowed = "give the name of a file on the claim, such as snapshot-1.db";
    private const string EndpointAllowed = "give the URL of an etcd to copy, such as http://old-client.shop.svc:2379";
    private const string SecretAllowed = "give the name of a Secret with tls.crt, tls.key and ca.crt to connect with";
    private const string ClaimAllowed = "give the name of a claim in the cluster's namespace, such as orders-snapshots";

    private static readonly string[] OfSnapshots = ["file", "claim", "s3"];

    public static EtcdRestore? Read(Fields spec, EtcdStorage? storage)
    {
        if (spec.Nested("restore", Allowed) is not { } restore)
        {
            return null;
        }

        if (storage is EtcdStorage.Ephemeral)
        {
            spec.Error("restore", "needs a volume to restore to, and the cluster's storage is ephemeral", EtcdRules.Restore);
        }

        var read = ReadEtcd(restore) is { } other ? new EtcdRestore(null, "") { Etcd = other } : ReadSnapshot(restore);
        restore.Close(EtcdWordsOfOthers.Here);
        return read;
    }

    private static OtherEtcd? ReadEtcd(Fields restore)
    {
        var endpoint = restore.Text(
            "endpoint",
            EndpointAllowed,
            EtcdObjectStoreReader.IsServer,
            "is no address of an etcd",
            EtcdRules.Restore
        );
        var secret = restore.Text("clientSecret", SecretAllowed, MetadataStyle.Object.IsName, "is no name of a Secret", EtcdRules.Restore);
        if (endpoint is null)
        {
            if (secret is not null)
            {
                restore.Missing("endpoint", EndpointAllowed);
            }

            return null;
        }

        restore.Ignore(OfSnapshots);
        foreach (var field in OfSnapshots.Where(restore.Has))
        {
            restore.Error(field, "contradicts endpoint, which has a snapshot taken there; remove one of the two", EtcdRules.Restore);
        }

        return new(endpoint, secret);
    }

    private static EtcdRestore? ReadSnapshot(Fields restore)
    {
        var pattern = restore.Has("s3") ? ObjectName() : FileName();
        var file = restore.RequiredText("file", FileAllowed, pattern.IsMatch, "is no name of a file", EtcdRules.Restore);
        var claim = restore.Text("claim", ClaimAllowed, MetadataStyle.Object.IsName, "is no name of a claim", EtcdRules.Restore);
        var store = EtcdObjectStoreReader.Read(restore);
        if (store is not null && claim is not null)
        {
            restore.Error("claim", "contradicts s3: the snapshot is in one of them; remove the other", EtcdRules.Restore);
        }

        return file is null ? null : new(claim, file) { Store = store };
    }

    /// <summary>It becomes a part of a path, and an argument of a program.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,200}\z", RegexOptions.CultureInvariant)]
    private static partial Regex FileName();

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]*(?:/[A-Za-z0-9._-]+)*\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex ObjectName();
}
