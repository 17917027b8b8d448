using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Members read their password only when they start. After a rotation, the next failover could therefore lock out clients.</summary>
internal static class PasswordDrift
{
    public const string Path = "data.password";

    public static async Task<ImmutableArray<DriftFact>> DetectAsync(
        ValkeyLive live,
        ValkeyRecord record,
        ServerQueries queries,
        CancellationToken cancellationToken
    )
    {
        var secret = record.Spec.PasswordSecret ?? live.Names.Secret;
        var target = $"Secret/{secret}";
        if (!live.HasPrimary)
        {
            return [DriftFact.CreateNotChecked(target, Path, "the cluster has no primary")];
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

        if (live.Members.Any(member => member.Pod?.PasswordSecret == secret && member.Server?.PasswordHashes?.Accepts(password) == false))
        {
            const string Action = "not corrected: restore the previous password, or restart the cluster to apply the new one";
            return [new(target, Path, DriftClass.Domain, "accepted by all members", "rejected", null, Reverts: false, Action)];
        }

        return live.Members.Any(member => member.Server is null || member.Pod?.PasswordSecret != secret)
            ? [DriftFact.CreateNotChecked(target, Path, "a member does not respond, or still uses another Secret")]
            : [];
    }
}
