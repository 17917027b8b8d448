using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Members read their password only when they start. After a rotation, a failover could lock out clients.</summary>
internal static class PasswordDrift
{
    private const string Path = ValkeyNames.PasswordPath;

    /// <param name="password">The password in the Secret, or null if it was not read.</param>
    public static ImmutableArray<DriftFact> Detect(ValkeyLive live, ValkeyRecord record, string? password)
    {
        var secret = record.Spec.PasswordSecret ?? live.Names.Secret;
        var target = $"Secret/{secret}";
        if (password is null)
        {
            return
            [
                DriftFact.CreateNotChecked(target, Path, live.HasPrimary ? "the password cannot be read" : "the cluster has no primary"),
            ];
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
