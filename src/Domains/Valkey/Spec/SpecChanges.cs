using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Valkey.Spec;

internal static class SpecChanges
{
    private const int MaxJsonLength = 80;

    public static IEnumerable<(string Name, string Before, string After)> List(ValkeySpec before, ValkeySpec after)
    {
        static string FormatField(OrderedDictionary<string, object?> valueByField, string name) =>
            $"{valueByField.GetValueOrDefault(name) ?? "none"}";
        var (oldValues, newValues) = (ListValues(before), ListValues(after));
        var fieldChanges = oldValues
            .Keys.Union(newValues.Keys)
            .Select(name => (Name: name, Before: FormatField(oldValues, name), After: FormatField(newValues, name)))
            .Where(change => change.Before != change.After);
        var startSettingChanges = (after.StartSettings ?? ServerSettings.None)
            .DescribeChangesFrom(before.StartSettings ?? ServerSettings.None)
            .Select(change => change with { Name = $"{change.Name} (needs a restart)" });
        return fieldChanges.Concat(after.Settings.DescribeChangesFrom(before.Settings)).Concat(startSettingChanges);
    }

    private static OrderedDictionary<string, object?> ListValues(ValkeySpec spec)
    {
        var values = new OrderedDictionary<string, object?>
        {
            ["size"] = spec.Size,
            ["image"] = $"{spec.Repository}:{spec.Tag}",
            ["storage"] = spec.Storage is MemberStorage.Persistent volume ? $"{volume.Size} {volume.StorageClassName}".Trim() : "ephemeral",
            ["storage.persistence"] = spec.WritesNoFiles ? "false" : "true",
            ["requests"] = FormatQuantities(spec.Resources.Requests),
            ["limits"] = FormatQuantities(spec.Resources.Limits),
            ["podLabels"] = FormatJson(spec.Pods.Labels),
            ["podAnnotations"] = FormatJson(spec.Pods.Annotations),
            ["podTemplate"] = FormatJson(spec.Pods.Template),
            ["auth.secretName"] = spec.PasswordSecret,
            ["auth.key"] = spec.PasswordKey,
            ["auth.defaultUser.mode"] = spec.DefaultUser?.Mode ?? LoginMode.Password,
            ["auth.defaultUser.rules"] =
                spec.DefaultUser is { Mode: not LoginMode.Disabled, Rules: var rules } && rules != DefaultUser.Standard.Rules
                    ? rules
                    : null,
            ["tls"] = spec.TlsMode,
            ["tls.certificates.memberSecret"] = spec.Tls?.MemberSecret,
            ["tls.duration"] = spec.Tls is { MemberSecret: null } issuedTls ? Duration.Format(issuedTls.Duration) : null,
            ["tls.rotate"] = spec.Tls?.Rotate,
            ["tls.overlap"] = spec.Tls?.Overlap is { } overlap ? Duration.Format(overlap) : null,
            ["tls.subjectAltNames"] = spec.Tls?.SubjectAltNames,
            ["tls.clusterDomain"] = spec.Tls is { MemberSecret: null } ? spec.Tls.ClusterDomain : null,
            ["metrics"] = spec.Metrics?.Image,
            ["metrics.requests"] = FormatQuantities(spec.Metrics?.Resources.Requests),
            ["metrics.limits"] = FormatQuantities(spec.Metrics?.Resources.Limits),
            ["clientService.type"] = spec.ClientService?.Type ?? ClientServiceSettings.DefaultType,
            ["clientService.annotations"] = FormatJson(spec.ClientService?.Annotations),
            ["clientService.additionalName"] = spec.AdditionalService,
            ["clientService.replicasName"] = spec.ReplicaService,
            ["networkPolicy.clients"] = spec.Clients,
            ["failover"] = $"{(spec.HasManualFailover ? "Manual" : "Automatic")} after {Duration.Format(spec.FailoverDelay)}",
            ["restore"] = spec.Restore,
            ["backup"] = spec.Backup?.Describe(),
            ["importFrom"] = spec.Import,
            ["importFrom.secretName"] = spec.Import?.PasswordSecret,
            ["importFrom.key"] = spec.Import?.PasswordKey,
            ["mode"] = spec.Mode,
            ["hibernate"] = spec.Hibernate ? "true" : "false",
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

    private static string? FormatQuantities(ImmutableSortedDictionary<string, Quantity>? quantities) =>
        quantities is { IsEmpty: false } ? string.Join(',', quantities.Select(quantity => $"{quantity.Key}={quantity.Value}")) : null;
}
