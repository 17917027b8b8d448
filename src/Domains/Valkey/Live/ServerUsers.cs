using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>A response to <c>ACL LIST</c>. This is not a record, so that logs and recordings omit the hashes of passwords.</summary>
internal sealed class ServerUsers(string[] lines)
{
    /// <summary>The permissions of the default user in the pods of earlier releases.</summary>
    public const string BasicRules = "~* &* +@all -@admin";

    /// <summary>The flags that the server adds by itself.</summary>
    private static readonly string[] ImpliedFlags = ["sanitize-payload", "alldbs"];

    private readonly Dictionary<string, string[]> _ruleWordsByUser = lines
        .Select(line => line.Split(' '))
        .ToDictionary(words => words[1], words => words[2..]);

    /// <summary>The names of all users except the operator's own.</summary>
    public IEnumerable<string> Names => _ruleWordsByUser.Keys.Where(name => name != ValkeyNames.InternalUser);

    /// <summary>The names of the users whose connections belong on the primary.</summary>
    public IEnumerable<string> Applications => Names.Where(name => name != ValkeyUser.ExporterName);

    public LoginMode DefaultMode =>
        ListWords(ValkeyUser.DefaultName) switch
        {
            ["off", ..] => LoginMode.Disabled,
            var words => words.Contains("nopass") ? LoginMode.NoPassword : LoginMode.Password,
        };

    /// <summary>Established connections stay authenticated.</summary>
    public static string[] CreateSetCommand(ValkeyUser user, string[] passwords) =>
        ["ACL", "SETUSER", user.Name, "reset", "resetchannels", .. passwords.Select(Hash), .. user.Definition.Split(' ')];

    public bool HasExactPasswords(string user, string[] passwords) =>
        ListWords(user).Where(IsHash).ToHashSet().SetEquals(passwords.Select(Hash));

    public bool HasOnlyOtherPasswords(string user, string[] passwords) =>
        passwords is not [] && ListWords(user).Any(IsHash) && !passwords.Any(password => HasPassword(user, password));

    public bool HasPassword(string user, string password) => ListWords(user).Contains(Hash(password));

    public bool HasRules(ValkeyUser user) =>
        string.Join(' ', ListWords(user.Name).Where(word => !IsHash(word) && !ImpliedFlags.Contains(word))) == user.Definition;

    private string[] ListWords(string user) => _ruleWordsByUser.GetValueOrDefault(user, []);

    private static bool IsHash(string word) => word.StartsWith('#');

    private static string Hash(string password) => $"#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))}";
}
