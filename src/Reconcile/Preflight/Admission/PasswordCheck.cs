using System.Text;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>Finds the users whose current password stops working, because a change edits their Secret.</summary>
internal static class PasswordCheck
{
    public static async Task<List<string>> ListLockoutsAsync(IEnumerable<UserPassword> passwords, Surroundings surroundings)
    {
        List<string> lockouts = [];
        foreach (var password in passwords)
        {
            if (surroundings.Proposed.FindFingerprints(surroundings.Namespace, password) is not { } accepted)
            {
                continue;
            }

            var (user, secret, key, previousKey) = password;
            if (await IsRemovedAsync(secret, key, accepted, surroundings))
            {
                var advice = previousKey is null ? "" : $". To rotate it, keep it in the key {previousKey}";
                lockouts.Add($"the current password of user {user} is rejected once Secret {secret} changes{advice}");
            }
            else if (previousKey is not null && await IsRemovedAsync(secret, previousKey, accepted, surroundings))
            {
                surroundings.Gaps.Add(
                    PodProblem.Skip($"whether clients of user {user} still use the previous password", $"Secret {secret} loses it")
                );
            }
        }

        return lockouts;
    }

    private static async Task<bool> IsRemovedAsync(string secret, string key, string?[] accepted, Surroundings surroundings)
    {
        var (current, _) = await surroundings.ReadAsync(
            $"whether the password in Secret {secret} changes",
            $"read key {key} of Secret/{surroundings.Namespace}/{secret}",
            () => surroundings.Client.CoreV1.ReadNamespacedSecretAsync(Uri.EscapeDataString(secret), surroundings.Namespace),
            live => live.Data?.TryGetValue(key, out var bytes) == true ? Prerequisite.Fingerprint(Encoding.UTF8.GetString(bytes)) : ""
        );
        return current is { Length: > 0 } && !accepted.Contains(current) && surroundings.TryAssume(V1Secret.KubeKind, secret);
    }
}
