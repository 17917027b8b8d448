using System.Numerics;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// The base class for the backup and restore kinds of the CoreOS etcd-operator. GitOps Operator configures backups and restores in the
/// cluster's manifest instead, and it uses a different credential format. Each CoreOS backup or restore resource therefore produces an
/// error or warning that describes the equivalent settings.
/// </summary>
internal abstract class CoreOsRequestKind : ManifestKind
{
    protected const string CredentialsHint = "The credentials Secret must contain AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    private const string StoreHint = "use {path: BUCKET/FILE, awsSecret: NAME}";

    protected static readonly string TargetManifest = $"the cluster's {new EtcdClusterKind().ApiVersion} manifest";

    public override string ApiGroup => CoreOsClusterKind.CoreOsGroup;

    public override string Version => CoreOsClusterKind.CoreOsVersion;

    public override ImmutableArray<Rule> Rules => [];

    public override bool IsRequest => true;

    /// <summary>
    /// Returns the snapshot's path in the bucket, and the <c>s3</c> fields that describe the same bucket in this operator's format. Backups
    /// and restores use the same fields.
    /// </summary>
    protected static SnapshotLocation ReadSnapshotLocation(Fields spec)
    {
        if (spec.ReadMapping("s3", StoreHint) is not { } store)
        {
            // GitOps Operator supports object stores other than Amazon S3 only through their S3-compatible API.
            return new SnapshotLocation(ObjectPath: "FILE", S3Fields: "bucket: BUCKET, endpoint: URL, credentialsSecret: NAME");
        }

        var bucketAndPath = (store.ReadText("path", StoreHint) ?? "BUCKET/FILE").Split('/', 2);
        var bucketName = DisplayText.EscapeAndShorten(bucketAndPath[0]);
        var objectPath = bucketAndPath.Length > 1 ? DisplayText.EscapeAndShorten(bucketAndPath[1], maxLength: 200) : "FILE";
        var endpoint = store.ReadText("endpoint", StoreHint);
        var endpointField = string.IsNullOrEmpty(endpoint) ? "" : $", endpoint: {DisplayText.EscapeAndShorten(endpoint)}";
        var secretName = DisplayText.EscapeAndShorten(store.ReadText("awsSecret", StoreHint) ?? "NAME");
        return new SnapshotLocation(objectPath, S3Fields: $"bucket: {bucketName}{endpointField}, credentialsSecret: {secretName}");
    }

    protected sealed record SnapshotLocation(string ObjectPath, string S3Fields);
}

/// <summary>Reads <c>EtcdBackup</c>, which requests a single snapshot or periodic snapshots.</summary>
internal sealed class CoreOsBackupKind : CoreOsRequestKind
{
    private const string PolicyHint = "use {backupIntervalInSecond: 3600, maxBackups: 7}";
    private const int MaxKept = 30;

    public override string Domain => "etcdbackup";

    public override string Name => "EtcdBackup";

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var policy = spec.ReadMapping("backupPolicy", PolicyHint);
        if (policy?.ReadInteger("backupIntervalInSecond", PolicyHint) is not { Sign: > 0 } intervalSeconds)
        {
            spec.Findings.Warn(
                spec.Location,
                "spec",
                "this one-time EtcdBackup is ignored. To take a single snapshot, run gitops-operator snapshot etcd/NAME",
                EtcdValidationRules.NoCounterpart
            );
            return null;
        }

        var requestedCount = policy.ReadInteger("maxBackups", PolicyHint) is { Sign: > 0 } maxBackups ? maxBackups : MaxKept;
        var keepCount = (int)BigInteger.Clamp(requestedCount, BackupSettings.MinKept, MaxKept);
        var (path, s3Fields) = ReadSnapshotLocation(spec);
        spec.AddError(
            "backupPolicy",
            "scheduled EtcdBackup resources are not supported, so the cluster would have no backups. Add backup: {schedule: "
                + $"\"{ToCronSchedule(intervalSeconds)}\", keep: {keepCount}, "
                + $"s3: {{{s3Fields}, prefix: {path}/}}}} to the spec in {TargetManifest}, and remove "
                + $"this EtcdBackup. {CredentialsHint}",
            EtcdValidationRules.NoCounterpart
        );
        return null;
    }

    /// <summary>
    /// Returns the closest cron schedule that fires at least once per interval. Cron can express only intervals that divide an hour or a
    /// day evenly.
    /// </summary>
    private static string ToCronSchedule(BigInteger intervalSeconds)
    {
        const int SecondsPerMinute = 60;
        const int SecondsPerHour = 3600;
        const int MinutesPerHour = 60;
        const int HoursPerDay = 24;
        const string DailySchedule = "0 3 * * *";
        if (intervalSeconds < SecondsPerHour)
        {
            var minuteStep = FindLargestDivisor(MinutesPerHour, max: (int)intervalSeconds / SecondsPerMinute);
            return string.Create(CultureInfo.InvariantCulture, $"*/{minuteStep} * * * *");
        }

        if (intervalSeconds < HoursPerDay * SecondsPerHour)
        {
            var hourStep = FindLargestDivisor(HoursPerDay, max: (int)intervalSeconds / SecondsPerHour);
            return string.Create(CultureInfo.InvariantCulture, $"0 */{hourStep} * * *");
        }

        return DailySchedule;
    }

    private static int FindLargestDivisor(int number, int max) =>
        Enumerable.Range(1, Math.Max(1, max)).Last(divisor => number % divisor == 0);
}

/// <summary>
/// Reads <c>EtcdRestore</c>, which restores the cluster of the same name from a snapshot. GitOps Operator does not create that cluster
/// until a user moves the restore settings to the cluster's manifest. Otherwise, the cluster would start empty.
/// </summary>
internal sealed class CoreOsRestoreKind : CoreOsRequestKind
{
    /// <summary>Returns <c>etcd</c>, so that a validation error for this resource applies to the etcd cluster with the same name.</summary>
    public override string Domain => "etcd";

    public override string Name => "EtcdRestore";

    public override ClusterManifest? Read(Metadata? metadata, Fields spec)
    {
        var (path, s3Fields) = ReadSnapshotLocation(spec);
        spec.Findings.AddError(
            spec.Location,
            "spec",
            $"EtcdRestore is not supported, so the cluster would start empty. Add restore: {{file: {path}, s3: {{{s3Fields}}}}} "
                + $"to the spec in {TargetManifest}, and remove this EtcdRestore. {CredentialsHint}. "
                + "If the cluster has already been restored, "
                + "you only need to remove this EtcdRestore",
            EtcdValidationRules.NoCounterpart
        );
        return null;
    }
}
