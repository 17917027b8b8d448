using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Drift.Owners;

/// <summary>
/// The ID of the operator that manages an object. The default ID is <c>default</c>. Labels contain a hash of the ID, because an ID can
/// exceed the maximum length of a label value.
/// </summary>
public readonly record struct OwnerId(string Value)
{
    public string Label => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Value)))[..16];

    public override string ToString() => Value;
}
