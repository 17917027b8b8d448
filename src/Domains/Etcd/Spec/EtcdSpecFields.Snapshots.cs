using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Backups;

namespace GitOpsOperator.Domains.Etcd.Spec;

public static partial class EtcdSpecFields
{
    private static void AddSnapshotFields(JsonObject node, EtcdSpec spec)
    {
        if (spec.Backup is { } backup)
        {
            node["backup"] = WriteSchedule(backup.Schedule);
            node["backup"]!["keep"] = backup.Keep;
            if (backup.Store is { } store)
            {
                node["backup"]!["s3"] = WriteStore(store);
            }

            if (backup.Retain is { } retain)
            {
                node["backup"]!["retain"] = new JsonObject
                {
                    ["daily"] = retain.Daily,
                    ["weekly"] = retain.Weekly,
                    ["monthly"] = retain.Monthly,
                };
            }
        }

        if (spec.Maintenance is { } maintenance)
        {
            node["maintenance"] = WriteSchedule(maintenance);
        }

        if (spec.Restore is { } restore)
        {
            node["restore"] = restore.Etcd is { } external ? WriteExternalEtcd(external) : new JsonObject { ["file"] = restore.File };

            if (restore.Claim is { } claim)
            {
                node["restore"]!["claim"] = claim;
            }

            if (restore.Store is { } store)
            {
                node["restore"]!["s3"] = WriteStore(store);
            }
        }

        if (spec.ImportFrom is { } import)
        {
            node["importFrom"] = WriteExternalEtcd(import);
        }
    }

    private static JsonObject WriteSchedule(CronSchedule schedule)
    {
        var node = new JsonObject { ["schedule"] = schedule.Cron };
        AddTextIfSet(node, "timeZone", schedule.TimeZone);
        return node;
    }

    private static JsonObject WriteStore(ObjectStore store)
    {
        var node = new JsonObject { ["bucket"] = store.Bucket };
        AddTextIfSet(node, "prefix", store.Prefix.Length == 0 ? null : store.Prefix);
        AddTextIfSet(node, "region", store.Region);
        AddTextIfSet(node, "endpoint", store.Endpoint);
        AddTextIfSet(node, "credentialsSecret", store.Secret);
        AddTextIfSet(node, "caBundle", store.Authorities);
        return node;
    }

    private static JsonObject WriteExternalEtcd(ExternalEtcd etcd) =>
        etcd.Secret is { } secret
            ? new() { ["endpoint"] = etcd.Endpoint, ["clientSecret"] = secret }
            : new() { ["endpoint"] = etcd.Endpoint };
}
