using System.Text.Json;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Valkey.Spec;

internal static class SpecChanges
{
    public static IEnumerable<(string Name, string Before, string After)> List(ValkeySpec before, ValkeySpec after) =>
        ListValues(before)
            .Zip(ListValues(after), (old, next) => (old.Name, Before: $"{old.Value ?? "none"}", After: $"{next.Value ?? "none"}"))
            .Where(change => change.Before != change.After)
            .Concat(after.Settings.DescribeChangesFrom(before.Settings))
            .Concat(
                from change in (after.StartSettings ?? ServerSettings.None).DescribeChangesFrom(before.StartSettings ?? ServerSettings.None)
                select change with
                {
                    Name = $"{change.Name} (needs a restart)",
                }
            );

    private static (string Name, object? Value)[] ListValues(ValkeySpec spec) =>
        [
            ("size", spec.Size),
            ("image", $"{spec.Repository}:{spec.Tag}"),
            ("storage", spec.Storage is MemberStorage.Persistent volume ? $"{volume.Size} {volume.StorageClassName}".Trim() : "ephemeral"),
            ("requests", Format(spec.Resources.Requests)),
            ("limits", Format(spec.Resources.Limits)),
            ("pod settings", ContentDigest.Compute([JsonSerializer.Serialize(spec.Pods)])),
            ("auth.secretName", spec.PasswordSecret),
            ("networkPolicy.clients", spec.Clients),
            ("failover", $"{(spec.HasManualFailover ? "Manual" : "Automatic")} after {Duration.Format(spec.FailoverDelay)}"),
            ("restore", spec.Restore is { } restore ? $"{restore.Claim}/{restore.File}" : null),
            ("importFrom", spec.Import),
            ("importFrom.secretName", spec.Import?.PasswordSecret),
            ("mode", spec.Mode),
        ];

    private static string? Format(ImmutableSortedDictionary<string, Quantity> quantities) =>
        quantities.IsEmpty ? null : string.Join(',', quantities.Select(entry => $"{entry.Key}={entry.Value}"));
}
