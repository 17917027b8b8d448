using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Compares the passwords in one cluster with their Secrets. etcd never returns a password or its hash, so the verifier logs in as the
/// user. The operator therefore stores nothing about a password, and still detects a rotated Secret, a manual change and a restored
/// snapshot.
/// </summary>
internal sealed class PasswordVerifier
{
    /// <summary>
    /// The pause after a login times out. An observation that waits for such a login can be too old to act on, so the next observations
    /// must skip the logins.
    /// </summary>
    private static readonly TimeSpan PauseAfterTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The last login of each user. Logins are slow, so they are repeated only if the password or etcd's users change.</summary>
    private readonly Dictionary<string, (string Password, bool IsAccepted)> _logins = [];
    private AuthLive? _loginState;
    private (DateTimeOffset Until, string Error)? _pause;
    private Dictionary<string, (V1Secret? Secret, string? Error)> _secrets = [];

    /// <summary>
    /// Returns the state with the location of each password that matches its Secret, and with the Secrets that are unusable. A password
    /// that cannot be compared is not reported as different, so the operator keeps that password.
    /// </summary>
    /// <param name="state">The result of <see cref="IEtcdUsers.ReadAsync"/>, which is the same instance until etcd's users change.</param>
    /// <param name="readSecret">Reads a Secret by name. The second argument is the result to use if the API server is unavailable.</param>
    public async Task<AuthLive> VerifyAsync(
        AuthLive state,
        EtcdAuth? desired,
        IEtcdUsers etcd,
        Func<string, V1Secret?, Task<(V1Secret? Secret, string? Error)>> readSecret,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (!ReferenceEquals(state, _loginState))
        {
            _logins.Clear();
            _loginState = state;
        }

        var users = desired?.Users.Where(user => user.Password is not null).ToArray() ?? [];
        var secrets = new Dictionary<string, (V1Secret? Secret, string? Error)>();
        foreach (var name in users.Select(user => user.Password!.Secret).Distinct())
        {
            secrets[name] = await readSecret(name, _secrets.GetValueOrDefault(name).Secret);
        }

        _secrets = secrets;
        foreach (var user in users)
        {
            state = await VerifyUserAsync(state, user.Name, user.Password!, etcd, now, cancellationToken);
        }

        return state;
    }

    private async Task<AuthLive> VerifyUserAsync(
        AuthLive state,
        string name,
        EtcdPassword source,
        IEtcdUsers etcd,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var (secret, readError) = _secrets[source.Secret];
        var (password, secretError) = PasswordSecret.Read(secret, source);
        if (secretError is not null)
        {
            state = state with { PasswordFaults = state.PasswordFaults.Add(new(source, readError ?? secretError)) };
        }

        if (state.FindUser(name) is not { Password: not null } user)
        {
            return state;
        }

        // etcd rejects every login while authentication is disabled.
        if (state.IsOn && password is not null)
        {
            var (isRejected, error) = await LogInAsync(name, password, etcd, now, cancellationToken);
            if (isRejected)
            {
                return state;
            }

            if (error is not null)
            {
                state = state with { PasswordFaults = state.PasswordFaults.Add(new(source, error, IsLoginError: true)) };
            }
        }

        var users = state.Granted.Users.Select(other => other == user ? user with { Password = source } : other);
        return state with { Granted = state.Granted with { Users = [.. users] } };
    }

    private async Task<(bool IsRejected, string? Error)> LogInAsync(
        string name,
        string password,
        IEtcdUsers etcd,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (_logins.TryGetValue(name, out var login) && login.Password == password)
        {
            return (IsRejected: !login.IsAccepted, Error: null);
        }

        if (_pause is { } pause && now < pause.Until)
        {
            return (IsRejected: false, pause.Error);
        }

        try
        {
            var isAccepted = await etcd.AcceptsPasswordAsync(name, password, cancellationToken);
            _logins[name] = (password, isAccepted);
            return (IsRejected: !isAccepted, Error: null);
        }
        catch (EtcdCallException exception)
        {
            var error = $"the login failed ({exception.Detail})";
            if (exception.Failure == EtcdFailure.TimedOut)
            {
                _pause = (now + PauseAfterTimeout, error);
            }

            return (IsRejected: false, error);
        }
    }
}
