using System.Text;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Users;

public sealed class PasswordVerifierTests
{
    private static readonly EtcdUser Patroni = new("patroni", []) { Password = new("patroni-etcd") };

    private readonly SimulatedEtcd _etcd = new(new Random(1)) { Auth = AuthLive.Untouched with { IsEnabled = true } };
    private readonly PasswordVerifier _verifier = new();
    private AuthLive? _known;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private EtcdFailure? _loginFailure;

    public static TheoryData<string, byte[], string> UnusableValues =>
        new()
        {
            { "other", "secret"u8.ToArray(), "has no key password" },
            { "password", [], "is empty" },
            { "password", Encoding.UTF8.GetBytes(new string('ä', 37)), "limit of 72 bytes" },
            { "password", [0xFF, 0xFE], "not valid UTF-8" },
        };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private SimulatedUsers Users => new(_etcd, change =>
        {
            _etcd.Auth = change(_etcd.Auth);
            return Task.CompletedTask;
        });

    [Fact]
    public async Task Login_is_repeated_only_after_a_change_to_the_Secret_or_to_etcd()
    {
        await Users.SetPasswordAsync(Patroni.Name, "first", Token);
        Assert.Equal((Patroni.Password, 1), (await VerifyAsync("first"), _etcd.Logins));
        Assert.Equal((Patroni.Password, 1), (await VerifyAsync("first"), _etcd.Logins));

        Assert.Equal((EtcdPassword.Unverified, 2), (await VerifyAsync("second"), _etcd.Logins));

        await Users.SetPasswordAsync(Patroni.Name, "second", Token);
        Assert.Equal((Patroni.Password, 3), (await VerifyAsync("second"), _etcd.Logins));

        await Users.SetPasswordAsync(Patroni.Name, "set manually", Token);
        Assert.Equal((EtcdPassword.Unverified, 4), (await VerifyAsync("second"), _etcd.Logins));
    }

    [Fact]
    public async Task Password_is_verified_once_authentication_is_enabled()
    {
        await Users.SetPasswordAsync(Patroni.Name, "first", Token);
        await Users.DisableAsync(Token);
        Assert.Equal((Patroni.Password, 0), (await VerifyAsync("second"), _etcd.Logins));

        await Users.EnableAsync(Token);
        Assert.Equal(EtcdPassword.Unverified, await VerifyAsync("second"));
    }

    [Theory]
    [MemberData(nameof(UnusableValues))]
    public async Task Unusable_value_is_reported_and_the_current_password_is_kept(string key, byte[] value, string reason)
    {
        await Users.SetPasswordAsync(Patroni.Name, "first", Token);

        var state = await ObserveAsync((new() { Data = new Dictionary<string, byte[]> { [key] = value } }, null));

        Assert.Contains(reason, state.FindPasswordError(Patroni)?.Reason, StringComparison.Ordinal);
        Assert.Equal(Patroni, state.FindUser(Patroni.Name));
    }

    [Fact]
    public async Task Denied_read_is_not_reported_as_a_missing_Secret() =>
        Assert.Equal("access is denied", (await ObserveAsync((null, "access is denied"))).FindPasswordError(Patroni)?.Reason);

    [Theory]
    [InlineData(EtcdFailure.Fault, false)]
    [InlineData(EtcdFailure.TimedOut, true)]
    public async Task Failed_login_is_reported_and_retried_without_discarding_the_users(EtcdFailure failure, bool isPaused)
    {
        await Users.SetPasswordAsync(Patroni.Name, "first", Token);
        _loginFailure = failure;

        var state = await ObserveAsync((CreateSecret("second"), null));

        Assert.Equal(Patroni, state.FindUser(Patroni.Name));
        Assert.Equal(new PasswordError(Patroni.Password!, "the login failed (no token)", true), state.FindPasswordError(Patroni));

        _loginFailure = null;
        Assert.Equal(isPaused ? Patroni.Password : EtcdPassword.Unverified, await VerifyAsync("second"));

        _now += TimeSpan.FromMinutes(2);
        Assert.Equal(EtcdPassword.Unverified, await VerifyAsync("second"));
    }

    private static V1Secret CreateSecret(string password) =>
        new() { Data = new Dictionary<string, byte[]> { ["password"] = Encoding.UTF8.GetBytes(password) } };

    private async Task<EtcdPassword?> VerifyAsync(string password) =>
        (await ObserveAsync((CreateSecret(password), null))).FindUser(Patroni.Name)!.Password;

    private async Task<AuthLive> ObserveAsync((V1Secret? Secret, string? Error) read)
    {
        _known = await Users.ReadAsync(_known, Token);
        var users = _loginFailure is { } failure
            ? new SimulatedUsers(_etcd, _ => throw new EtcdCallException("m0", "Authenticate", failure, "no token", new IOException()))
            : Users;
        return await _verifier.VerifyAsync(_known, new([Patroni], []), users, (_, _) => Task.FromResult(read), _now, Token);
    }
}
