using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.TestKit.Etcd;

/// <summary>
/// Rejects states that the observer could never produce. Derived values must be consistent with their inputs, or a test would verify an
/// impossible cluster.
/// </summary>
internal static class ObservableStateValidator
{
    /// <exception cref="ArgumentException">The observer could never produce this state.</exception>
    public static EtcdLive Checked(EtcdLive live) =>
        FindError(live) is { } error ? throw new ArgumentException($"No observer can say that {error}", nameof(live)) : live;

    private static string? FindError(EtcdLive live)
    {
        if (live.MaintenanceDueAt is { } due && live.Record?.Accepted?.Spec.Maintenance is null)
        {
            return $"maintenance is due at {due:O}: the accepted document has no time for it";
        }

        if (live.MaintenanceDueAt <= live.Record?.LastMaintenance)
        {
            return "maintenance is due that is noted in the record";
        }

        return live.Certificates is { Authority: { } authority } ? FindError(authority) : null;
    }

    private static string? FindError(AuthorityLive authority)
    {
        var keys = authority.TrustedKeys.Keys;
        var bundled = authority.Bundle.Split(AuthorityLive.EndOfCertificate);
        if (bundled.Length != keys.Count + 1 || bundled[^1] != "")
        {
            return $"the certificates of {authority.TrustedKeys} are '{authority.Bundle}'";
        }

        if (authority.KeyId != "" && (keys is [] || keys[0] != authority.KeyId))
        {
            return $"{authority.KeyId} signs, and is not trusted first";
        }

        return authority.KeysPastOverlap.Keys.Except(keys).Any()
            ? $"the trust in {authority.KeysPastOverlap} ends, and nobody has it"
            : null;
    }
}
