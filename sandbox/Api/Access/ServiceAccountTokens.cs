using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>Identifies a service account. Requests with the account's token are subject to RBAC.</summary>
public readonly record struct ServiceAccountName(string Namespace, string Name)
{
    /// <summary>Parses a user name. Returns null if the user is not a service account.</summary>
    public static ServiceAccountName? OfUser(string user) =>
        user.Split(':') is ["system", "serviceaccount", var @namespace, var name] ? new(@namespace, name) : null;

    public override string ToString() => $"system:serviceaccount:{Namespace}:{Name}";
}

/// <summary>Issues and looks up service account tokens. Tokens are valid until the server stops.</summary>
internal sealed class ServiceAccountTokens
{
    private readonly ConcurrentDictionary<string, ServiceAccountName> _byToken = new(StringComparer.Ordinal);

    public string Issue(ServiceAccountName account)
    {
        var token = RandomNumberGenerator.GetHexString(32, lowercase: true);
        _byToken[token] = account;
        return token;
    }

    public ServiceAccountName? Owner(string authorization) =>
        authorization.StartsWith("Bearer ", StringComparison.Ordinal)
        && _byToken.TryGetValue(authorization["Bearer ".Length..], out var account)
            ? account
            : null;
}
