using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Valkey.Spec;

internal static class SpecChanges
{
    private const int MaxJsonLength = 80;

    public static IEnumerable<(string Name, string Before, string After)> List(ValkeySpec before, ValkeySpec after)
    {
        var (oldValues, newValues) = (ListValues(before), ListValues(after));
        var fields = oldValues
            .Keys.Union(newValues.Keys)
            .Select(name => (Name: name, Before: Find(oldValues, name), After: Find(newValues, name)));
        var startSettings = (after.StartSettings ?? ServerSettings.None).DescribeChangesFrom(before.StartSettings ?? ServerSettings.None);
        return fields
            .Where(change => change.Before != change.After)
            .Concat(after.Settings.DescribeChangesFrom(before.Settings))
            .Concat(startSettings.Select(change => change with { Name = $"{change.Name} (needs a restart)" }));

        static string Find(OrderedDictionary<string, object?> values, string name) => $"{values.GetValueOrDefault(name) ?? "none"}";
    }

    private static OrderedDictionary<string, object?> ListValues(ValkeySpec spec)
    {
        var values = new OrderedDictionary<string, object?>
        {
            ["size"] = spec.Size,
            ["image"] = $"{spec.Repository}:{spec.Tag}",
            ["storage"] = spec.Storage is MemberStorage.Persistent volume ? $"{volume.Size} {volume.StorageClassName}".Trim() : "ephemeral",
            ["storage.persistence"] = spec.WritesNoFiles ? "false" : "true",
            ["requests"] = Format(spec.Resources.Requests),
            ["limits"] = Format(spec.Resources.Limits),
            ["podLabels"] = FormatJson(spec.Pods.Labels),
            ["podAnnotations"] = FormatJson(spec.Pods.Annotations),
            ["podTemplate"] = FormatJson(spec.Pods.Template),
            ["auth.secretName"] = spec.PasswordSecret,
            ["tls"] = spec.TlsMode,
            ["tls.certificates.memberSecret"] = spec.Tls?.MemberSecret,
            ["tls.duration"] = spec.Tls is { MemberSecret: null } issued ? Duration.Format(issued.Duration) : null,
            ["tls.subjectAltNames"] = spec.Tls?.SubjectAltNames,
            ["tls.clusterDomain"] = spec.Tls is { MemberSecret: null } ? spec.Tls.ClusterDomain : null,
            ["metrics"] = spec.Metrics?.Image,
            ["metrics.requests"] = Format(spec.Metrics?.Resources.Requests),
            ["metrics.limits"] = Format(spec.Metrics?.Resources.Limits),
            ["networkPolicy.clients"] = spec.Clients,
            ["failover"] = $"{(spec.HasManualFailover ? "Manual" : "Automatic")} after {Duration.Format(spec.FailoverDelay)}",
            ["restore"] = spec.Restore,
            ["backup"] = spec.Backup?.Describe(),
            ["importFrom"] = spec.Import,
            ["importFrom.secretName"] = spec.Import?.PasswordSecret,
            ["mode"] = spec.Mode,
        };
        foreach (var (name, value) in JsonNode.Parse(spec.Pods.Spec)!.AsObject())
        {
            values[name] = FormatJson(value?.ToJsonString());
        }

        foreach (var user in spec.Users ?? [])
        {
            values[$"user {user.Name}"] = user.Rules;
            values[$"password of {user.Name}"] = $"{user.Secret}/{user.Key}";
        }

        return values;
    }

    /// <summary>A long value ends with its digest, so that a change in the omitted part still shows.</summary>
    private static string? FormatJson(string? json) =>
        json switch
        {
            null or PodSettings.EmptyJson => null,
            { Length: <= MaxJsonLength } => json,
            _ => $"{json[..MaxJsonLength]}... ({ContentDigest.Compute([json])})",
        };

    private static string? Format(ImmutableSortedDictionary<string, Quantity>? quantities) =>
        quantities is { IsEmpty: false } ? string.Join(',', quantities.Select(entry => $"{entry.Key}={entry.Value}")) : null;
}
