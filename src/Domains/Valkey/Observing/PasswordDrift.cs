using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Members read their password only when they start. After a rotation, the next failover could therefore lock out clients.</summary>
internal static class PasswordDrift
{
    private const string Path = "data.password";

    public static async Task<ImmutableArray<DriftFact>> DetectAsync(
        ValkeyLive live,
        ValkeyRecord record,
        ServerQueries queries,
        CancellationToken cancellationToken
    )
    {
        var target = $"Secret/{record.Spec.PasswordSecret ?? live.Names.Secret}";
        if (!record.IsApplied || !live.HasPrimary)
        {
            return [DriftFact.CreateNotChecked(target, Path, "a change or a failover is in progress")];
        }

        string password;
        try
        {
            password = await queries.ReadClientPasswordAsync(record.Spec, cancellationToken);
        }
        catch (IOException error)
        {
            return [DriftFact.CreateNotChecked(target, Path, $"{error.Message}. A new pod needs this password to start")];
        }

        if (live.Members.Any(member => member.Server?.PasswordHashes?.Accepts(password) == false))
        {
            const string Action = "not corrected: restore the previous password, or restart the cluster to apply the new one";
            return [new(target, Path, DriftClass.Domain, "accepted by all members", "rejected", null, Reverts: false, Action)];
        }

        return live.Members.Any(member => member.Server is null)
            ? [DriftFact.CreateNotChecked(target, Path, "a member does not respond")]
            : [];
    }
}
