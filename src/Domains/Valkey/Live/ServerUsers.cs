using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Domains.Valkey.Spec;

namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>A response to <c>ACL LIST</c>. This is not a record, so that logs and recordings omit the hashes of passwords.</summary>
internal sealed class ServerUsers(string[] lines)
{
    private const string ClientUser = "default";

    /// <summary>The permissions with which the pods of earlier releases start.</summary>
    private const string BasicRules = "on ~* &* +@all -@admin";

    /// <summary>The permissions in <c>start.sh</c>. They exclude <c>CONFIG GET</c>, which reveals the internal password.</summary>
    private const string Rules =
        BasicRules
        + " +role +lastsave +client|list +slowlog|get +slowlog|len +commandlog|get +commandlog|len"
        + " +latency|latest +latency|history +latency|histogram +latency|doctor";

    /// <summary>The flags that the server adds by itself.</summary>
    private static readonly string[] ImpliedFlags = ["sanitize-payload", "alldbs"];

    private IEnumerable<string> ClientWords =>
        lines.Select(line => line.Split(' ')).Where(words => words[1] == ClientUser).SelectMany(words => words[2..]);

    public bool HasCurrentRules => HasRules(Rules);

    public bool HasEditedRules => !HasCurrentRules && !HasRules(BasicRules);

    public IEnumerable<string> OtherUsers => lines.Select(line => line.Split(' ')[1]).Except([ClientUser, ValkeyNames.InternalUser]);

    /// <summary>Established connections stay authenticated.</summary>
    public static string[] CreateSetCommand(string[] passwords) =>
        ["ACL", "SETUSER", ClientUser, "reset", .. passwords.Select(Hash), .. Rules.Split(' ')];

    public bool AcceptsExactly(string[] passwords) => ClientWords.Where(IsHash).ToHashSet().SetEquals(passwords.Select(Hash));

    private bool HasRules(string rules) =>
        ClientWords.Where(word => !IsHash(word)).Except(ImpliedFlags).ToHashSet().SetEquals(rules.Split(' '));

    private static bool IsHash(string word) => word.StartsWith('#');

    private static string Hash(string password) => $"#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))}";
}
