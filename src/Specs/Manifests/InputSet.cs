using System.Security.Cryptography;

namespace GitOpsOperator.Specs.Manifests;

/// <summary>A set of file paths. Sets are compared by digest for speed, because hundreds of manifests can share one set.</summary>
public sealed class InputSet : IEquatable<InputSet>
{
    private readonly string _digest;

    public InputSet(IEnumerable<string> paths)
    {
        Paths = [.. paths.Distinct().Order(StringComparer.Ordinal)];
        _digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', Paths))));
    }

    public ImmutableArray<string> Paths { get; }

    public bool Equals(InputSet? other) => _digest == other?._digest;

    public override bool Equals(object? obj) => Equals(obj as InputSet);

    public override int GetHashCode() => _digest.GetHashCode(StringComparison.Ordinal);
}
