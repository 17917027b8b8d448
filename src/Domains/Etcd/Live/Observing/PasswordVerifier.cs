using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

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
    private readonly Dictionary<string, (string Password, bool IsAccepted)> _lastLoginByUser = [];
    private AuthLive? _authAtLastLogins;
    private (DateTimeOffset Until, string Error)? _loginPause;
    private Dictionary<string, (V1Secret? Secret, string? Error)> _secretByName = [];

    /// <summary>
    /// Returns the state with the location of each password that matches its Secret, and with the Secrets that are unusable. A password
    /// that cannot be compared is not reported as different, so the operator keeps that password.
    /// </summary>
    /// <param name="liveAuth">
    /// The result of <see cref="IEtcdUsers.ReadAsync"/>, which is the same instance until etcd's users change.
    /// </param>
    /// <param name="readSecret">Reads a Secret by name. The second argument is the result to use if the API server is unavailable.</param>
    public async Task<AuthLive> VerifyAsync(
        AuthLive liveAuth,
        EtcdAuth? desiredAuth,
        IEtcdUsers usersApi,
        Func<string, V1Secret?, Task<(V1Secret? Secret, string? Error)>> readSecret,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        ForgetLoginsIfUsersChanged(liveAuth);
        var desiredPasswords = ListDesiredPasswords(desiredAuth).ToArray();
        await RefreshSecretsAsync(desiredPasswords.Select(password => password.Source.Secret), readSecret);

        var verifiedAuth = liveAuth;
        foreach (var (userName, passwordSource) in desiredPasswords)
        {
            verifiedAuth = await VerifyUserAsync(verifiedAuth, userName, passwordSource, usersApi, now, cancellationToken);
        }

        return verifiedAuth;
    }

    private void ForgetLoginsIfUsersChanged(AuthLive liveAuth)
    {
        if (!ReferenceEquals(liveAuth, _authAtLastLogins))
        {
            _lastLoginByUser.Clear();
            _authAtLastLogins = liveAuth;
        }
    }

    private static IEnumerable<(string UserName, EtcdPassword Source)> ListDesiredPasswords(EtcdAuth? desiredAuth)
    {
        foreach (var user in desiredAuth?.Users ?? [])
        {
            if (user.Password is { } passwordSource)
            {
                yield return (user.Name, passwordSource);
            }
        }
    }

    private async Task RefreshSecretsAsync(
        IEnumerable<string> secretNames,
        Func<string, V1Secret?, Task<(V1Secret? Secret, string? Error)>> readSecret
    )
    {
        var secretByName = new Dictionary<string, (V1Secret? Secret, string? Error)>();
        foreach (var secretName in secretNames.Distinct())
        {
            var previousSecret = _secretByName.GetValueOrDefault(secretName).Secret;
            secretByName[secretName] = await readSecret(secretName, previousSecret);
        }

        _secretByName = secretByName;
    }

    private async Task<AuthLive> VerifyUserAsync(
        AuthLive liveAuth,
        string userName,
        EtcdPassword passwordSource,
        IEtcdUsers usersApi,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var (secret, readError) = _secretByName[passwordSource.Secret];
        var (password, secretError) = PasswordSecret.ReadPassword(secret, passwordSource);
        var afterSecretCheck = secretError is null ? liveAuth : WithPasswordError(liveAuth, new(passwordSource, readError ?? secretError));
        if (afterSecretCheck.FindUser(userName) is not { Password: not null } user)
        {
            return afterSecretCheck;
        }

        // etcd rejects every login while authentication is disabled.
        if (!afterSecretCheck.IsEnabled || password is null)
        {
            return WithPasswordSource(afterSecretCheck, user, passwordSource);
        }

        var (isRejected, loginError) = await LogInAsync(userName, password, usersApi, now, cancellationToken);
        if (isRejected)
        {
            return afterSecretCheck;
        }

        var afterLogin = loginError is null
            ? afterSecretCheck
            : WithPasswordError(afterSecretCheck, new(passwordSource, loginError, IsLoginError: true));
        return WithPasswordSource(afterLogin, user, passwordSource);
    }

    private static AuthLive WithPasswordError(AuthLive liveAuth, PasswordError error) =>
        liveAuth with
        {
            PasswordErrors = liveAuth.PasswordErrors.Add(error),
        };

    private static AuthLive WithPasswordSource(AuthLive liveAuth, EtcdUser userToUpdate, EtcdPassword passwordSource)
    {
        var updatedUser = userToUpdate with { Password = passwordSource };
        var users = liveAuth.UsersAndRoles.Users.Select(user => user == userToUpdate ? updatedUser : user);
        return liveAuth with { UsersAndRoles = liveAuth.UsersAndRoles with { Users = [.. users] } };
    }

    private async Task<(bool IsRejected, string? Error)> LogInAsync(
        string userName,
        string password,
        IEtcdUsers usersApi,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (_lastLoginByUser.TryGetValue(userName, out var login) && login.Password == password)
        {
            return (IsRejected: !login.IsAccepted, Error: null);
        }

        if (_loginPause is { } pause && now < pause.Until)
        {
            return (IsRejected: false, pause.Error);
        }

        try
        {
            var isAccepted = await usersApi.AcceptsPasswordAsync(userName, password, cancellationToken);
            _lastLoginByUser[userName] = (password, isAccepted);
            return (IsRejected: !isAccepted, Error: null);
        }
        catch (EtcdCallException exception)
        {
            var error = $"the login failed ({exception.Detail})";
            if (exception.Failure == EtcdFailure.TimedOut)
            {
                _loginPause = (now + PauseAfterTimeout, error);
            }

            return (IsRejected: false, error);
        }
    }
}
