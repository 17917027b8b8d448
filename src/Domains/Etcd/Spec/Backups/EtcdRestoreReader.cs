using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec.Backups;

internal static partial class EtcdRestoreReader
{
    private static readonly string[] SnapshotFields = ["file", "claim", "s3"];

    public static EtcdRestore? Read(SpecSection spec, MemberStorage? storage)
    {
        if (spec.GetSection("restore") is not { } restore)
        {
            return null;
        }

        if (storage is MemberStorage.Ephemeral)
        {
            spec.AddError(
                "restore",
                "a restore requires persistent storage, but the cluster's storage is ephemeral",
                EtcdValidationRules.Restore
            );
        }

        if (restore.Has("rootPassword") && !spec.Has("auth"))
        {
            restore.AddError(
                "rootPassword",
                "missing spec.auth, without which the copy would have authentication disabled. To keep the source's users and roles, "
                    + "add auth: {} and tls: {}",
                EtcdValidationRules.Restore
            );
        }

        if (ReadExternalEtcd(restore) is { } externalEtcd)
        {
            return new EtcdRestore(Claim: null, File: "") { Etcd = externalEtcd };
        }

        return ReadSnapshotSource(restore);
    }

    private static ExternalEtcd? ReadExternalEtcd(SpecSection restore)
    {
        var endpoint = restore["endpoint"].Text;
        var clientSecretName = restore["clientSecret"].Text;
        if (endpoint is null)
        {
            if (clientSecretName is not null || restore.Has("rootPassword"))
            {
                restore.ReportMissing("endpoint", restore.GetAdvice("endpoint"));
            }

            return null;
        }

        foreach (var field in SnapshotFields.Where(restore.Has))
        {
            restore.AddError(
                field,
                "cannot be combined with endpoint, which takes a new snapshot from a running etcd cluster. Remove one of the two "
                    + "fields",
                EtcdValidationRules.Restore
            );
        }

        var password = restore.GetSection("rootPassword");
        return new(endpoint, clientSecretName)
        {
            RootPassword = password?["secret"].Text is { } secret ? new(secret, password["key"].Text ?? EtcdPassword.DefaultKey) : null,
        };
    }

    private static EtcdRestore? ReadSnapshotSource(SpecSection restore)
    {
        var file = ReadFileName(restore);
        var claim = restore["claim"].Text;
        var store = ObjectStore.Read(restore);
        if (store is not null && claim is not null)
        {
            restore.AddError(
                "claim",
                "claim and s3 are mutually exclusive. Use claim for a snapshot on a PVC, or s3 for a snapshot in a bucket",
                EtcdValidationRules.Restore
            );
        }

        return file is null ? null : new(claim, file) { Store = store };
    }

    private static string? ReadFileName(SpecSection restore)
    {
        if (!restore.Has("file"))
        {
            restore.ReportMissing("file", restore.GetAdvice("file"));
        }

        var file = restore["file"].Text;
        var pattern = restore.Has("s3") ? ObjectNameRegex() : FileNameRegex();
        if (file is not null && !pattern.IsMatch(file))
        {
            restore.AddError(
                "file",
                $"invalid file name {DisplayText.Quote(file)}: {restore.GetAdvice("file")}",
                EtcdValidationRules.Restore
            );
        }

        return file;
    }

    /// <summary>Matches a file name that is safe to use in a path and as a command-line argument.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]{0,200}\z", RegexOptions.CultureInvariant)]
    private static partial Regex FileNameRegex();

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]*(?:/[A-Za-z0-9._-]+)*\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex ObjectNameRegex();
}
