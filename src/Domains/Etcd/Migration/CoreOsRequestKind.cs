using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// What CoreOS' etcd-operator is asked beside its clusters. Here it is a part of the cluster's own document, with credentials of another
/// form, so that each is a finding with what to write there.
/// </summary>
internal abstract class CoreOsRequestKind : DocumentKind
{
    protected const string Credentials = "the credentials are a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    private const string StoreAllowed = "give {path: BUCKET/FILE, awsSecret: NAME}";

    protected static readonly string Document = $"the cluster's document, written for {new EtcdClusterKind().ApiVersion}";

    public override string ApiGroup => CoreOsClusterKind.CoreOsGroup;

    public override string Version => CoreOsClusterKind.CoreOsVersion;

    public override ImmutableArray<Rule> Rules => [];

    public override bool IsRequest => true;

    /// <summary>The path in the bucket, and the fields of <c>s3</c> here, the same for storing and fetching.</summary>
    protected static (string Path, string Fields) ReadStore(Fields spec)
    {
        if (spec.Nested("s3", StoreAllowed) is not { } store)
        {
            // Other stores are reached here by S3's protocol, if they speak it.
            return ("FILE", "bucket: BUCKET, endpoint: URL, credentialsSecret: NAME");
        }

        var path = (store.Text("path", StoreAllowed) ?? "BUCKET/FILE").Split('/', 2);
        var endpoint = store.Text("endpoint", StoreAllowed) is { Length: > 0 } url ? $", endpoint: {Shown.Shorten(url)}" : "";
        return (
            path.Length > 1 ? Shown.Shorten(path[1], longest: 200) : "FILE",
            $"bucket: {Shown.Shorten(path[0])}{endpoint}, credentialsSecret: "
                + $"{Shown.Shorten(store.Text("awsSecret", StoreAllowed) ?? "NAME")}"
        );
    }
}

/// <summary><c>EtcdBackup</c>: one snapshot, or one in each interval.</summary>
internal sealed class CoreOsBackupKind : CoreOsRequestKind
{
    private const string PolicyAllowed = "give {backupIntervalInSecond: 3600, maxBackups: 7}";
    private const int Most = 30;

    public override string Domain => "etcdbackup";

    public override string Name => "EtcdBackup";

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var policy = spec.Nested("backupPolicy", PolicyAllowed);
        if (policy?.Integer("backupIntervalInSecond", PolicyAllowed) is not { Sign: > 0 } interval)
        {
            spec.Findings.Warn(
                spec.Location,
                "spec",
                "asks for one snapshot, which gitops-operator snapshot etcd/NAME has taken here; left alone",
                EtcdRules.NoCounterpart
            );
            return null;
        }

        var keep = (int)
            BigInteger.Clamp(
                policy.Integer("maxBackups", PolicyAllowed) is { Sign: > 0 } given ? given : Most,
                EtcdBackup.FewestKept,
                Most
            );
        var (path, store) = ReadStore(spec);
        spec.Error(
            "backupPolicy",
            "snapshots by a schedule are a field of their cluster here, which would have none; give backup: {schedule: "
                + $"\"{Schedule(interval)}\", keep: {keep}, s3: {{{store}, prefix: {path}/}}}} to the spec of {Document}, and remove this "
                + $"one; {Credentials}",
            EtcdRules.NoCounterpart
        );
        return null;
    }

    /// <summary>The closest that comes no less often, since a schedule knows no intervals that span hours or days unevenly.</summary>
    private static string Schedule(BigInteger seconds)
    {
        if (seconds < 3600)
        {
            return string.Create(CultureInfo.InvariantCulture, $"*/{Divisor(60, (int)seconds / 60)} * * * *");
        }

        return seconds < 86400 ? string.Create(CultureInfo.InvariantCulture, $"0 */{Divisor(24, (int)seconds / 3600)} * * *") : "0 3 * * *";
    }

    private static int Divisor(int whole, int most) => Enumerable.Range(1, Math.Max(1, most)).Last(part => whole % part == 0);
}

/// <summary>
/// <c>EtcdRestore</c>: the cluster of its name begins with a snapshot. Until that is said in the cluster's own document the cluster is not
/// made, since it would begin empty.
/// </summary>
internal sealed class CoreOsRestoreKind : CoreOsRequestKind
{
    /// <summary>A finding is one about the cluster of that name.</summary>
    public override string Domain => "etcd";

    public override string Name => "EtcdRestore";

    public override ClusterDocument? Read(Metadata? metadata, Fields spec)
    {
        var (path, store) = ReadStore(spec);
        spec.Findings.Error(
            spec.Location,
            "spec",
            $"the cluster is to begin with a snapshot, and would begin empty; give restore: {{file: {path}, s3: {{{store}}}}} to the "
                + $"spec of {Document}, and remove this one; {Credentials}. Where it was restored long ago, only remove this one",
            EtcdRules.NoCounterpart
        );
        return null;
    }
}
