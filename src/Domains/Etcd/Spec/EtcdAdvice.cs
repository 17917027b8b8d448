using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Warns about settings that are valid but likely to cause problems in production.</summary>
internal static class EtcdAdvice
{
    public static void Give(Fields spec, EtcdSpec read)
    {
        WarnOfRelease(spec, read);
        if (read.Size == 1)
        {
            spec.Warn(
                "size",
                "a single member tolerates no failure, and the drain of its node waits until somebody deletes its pod; give 3",
                EtcdRules.SingleMember
            );
        }

        if (EtcdVolumeSizing.VolumeOf(read) is { } volume && volume < EtcdVolumeSizing.QuotaOf(read) + EtcdVolumeSizing.Log)
        {
            Below(spec, "storage")
                .Warn(
                    "size",
                    $"{Size(volume)} has no room for data up to the quota of {Size(EtcdVolumeSizing.QuotaOf(read))} "
                        + $"beside {Size(EtcdVolumeSizing.Log)} of log, and a member whose volume is full stops; "
                        + "give more, or a lower options.quotaBackendBytes",
                    EtcdRules.StorageSize
                );
        }

        if (read.Tls is null)
        {
            spec.Warn(
                "tls",
                "connections are plain text, and whoever reaches a member reads and writes all data; give tls: {}"
                    + (read.ImportFrom is null ? "" : " in the place of importFrom, once the cluster has been taken over"),
                EtcdRules.PlainText
            );
        }

        WarnOfPlainStore(spec, "backup", read.Backup?.Store);
        WarnOfPlainStore(spec, "restore", read.Restore?.Store);
        if (read.Options.AutoCompaction is null)
        {
            spec.Warn(
                "options",
                "nothing compacts the history, so that etcd keeps every old value until its quota is reached; give autoCompaction: {mode: "
                    + "periodic, retention: 1h}, or retention: 0 where the application compacts",
                EtcdRules.NeverCompacted
            );
        }

        if (!read.Resources.Requests.ContainsKey("memory") && !read.Resources.Limits.ContainsKey("memory"))
        {
            spec.Warn(
                "resources",
                "no memory is requested, so that members are the first to be killed where their node runs out of it; give "
                    + "{requests: {memory: 512Mi}}",
                EtcdRules.MemoryRequest
            );
        }
    }

    private static void WarnOfPlainStore(Fields spec, string field, EtcdObjectStore? store)
    {
        if (store?.Endpoint?.StartsWith("http://", StringComparison.OrdinalIgnoreCase) == true)
        {
            Below(Below(spec, field), "s3")
                .Warn(
                    "endpoint",
                    "snapshots go over the network in plain text, and with them all keys and values; give an address with https://, and "
                        + "caBundle where its authority is your own",
                    EtcdRules.PlainText
                );
        }
    }

    private static void WarnOfRelease(Fields spec, EtcdSpec read)
    {
        if (EtcdReleases.Find(read.Version) is not { } release)
        {
            return;
        }

        if (EtcdImage.SnapshotTool(read.Image, read.Version) is null)
        {
            spec.Warn(
                "image",
                $"{read.Image} has no etcdutl, without which no snapshot can be verified, and none is kept; give {release.Latest}, or an "
                    + $"image of etcd's makers, such as {EtcdSpec.DefaultImageRepository}",
                EtcdRules.EtcdRelease
            );
        }

        if (release.EndOfSupport is { } end)
        {
            spec.Warn(
                "version",
                $"etcd {release.Major}.{release.Minor} has had no fixes since {end}; go on to {EtcdReleases.Next(release)?.Latest}",
                EtcdRules.EtcdRelease
            );
        }

        var faults = EtcdReleases
            .AdvisoriesFor(read.Version, read.Tls is not null)
            .Select(fault => $"{fault.Harm} ({fault.Source})")
            .ToArray();
        if (faults.Length > 0)
        {
            spec.Warn("version", $"with etcd {read.Version}, {string.Join("; ", faults)}; give {release.Latest}", EtcdRules.EtcdRelease);
        }
    }

    private static Fields Below(Fields spec, string name) => new((YamlMapping)spec.Mapping[name]!, spec.PathOf(name), spec.Findings);

    private static string Size(long bytes) => bytes % (1 << 30) == 0 ? $"{bytes >> 30}Gi" : $"{(bytes + (1 << 20) - 1) >> 20}Mi";
}
