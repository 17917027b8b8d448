using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace GitOpsOperator.Operator.Tests.Rollouts.ModelChecks;

/// <summary>The state of a manifest file. The values are flags.</summary>
[Flags]
internal enum FileMarks
{
    None = 0,
    Suspended = 1,
    Invalid = 2,
    Deleted = 4,
}

/// <summary>
/// The manifests of up to four clusters at one commit. Each manifest has two fields with values from 0 to 3, which together form its spec.
/// A revision's name encodes its tree, so the model can read any revision without storing the history.
/// </summary>
internal readonly record struct ModelTree(int Bits)
{
    public const int Fields = 2;

    /// <summary>The field that is a list if its value is 1 or 2. The value 2 contains the item of the value 1 and another item.</summary>
    public const int List = 1;

    private const int BitsPerFile = 7;

    private static readonly ConcurrentDictionary<(int Cluster, int Spec, bool IsSuspended), ClusterManifest> Documents = [];

    public static ImmutableArray<ClusterKey> Keys { get; } = [.. "abcd".Select(name => new ClusterKey("toy", "default", $"{name}"))];

    public static ModelTree Parse(string revision) =>
        new(int.Parse(revision.AsSpan(1), NumberStyles.HexNumber, CultureInfo.InvariantCulture));

    public static int GetValue(int spec, int field) => (spec >> (2 * field)) & 3;

    public static int GetSpec(ClusterManifest manifest) => ((ToyManifest)manifest).Nodes;

    /// <param name="number">The position of the commit in the history, which makes the name unique.</param>
    public string Name(int number) => $"{(char)('A' + number)}{Bits:x7}";

    public int Spec(int cluster) => (Bits >> (BitsPerFile * cluster)) & 15;

    public int Value(int cluster, int field) => GetValue(Spec(cluster), field);

    public bool Has(int cluster, FileMarks marks) => ((Bits >> ((BitsPerFile * cluster) + 4)) & (int)marks) != 0;

    public bool HasSameFile(int cluster, ModelTree other) => (((Bits ^ other.Bits) >> (BitsPerFile * cluster)) & 127) == 0;

    public ModelTree Set(int cluster, int field, int value)
    {
        var shift = (BitsPerFile * cluster) + (2 * field);
        return new((Bits & ~(3 << shift)) | (value << shift));
    }

    public ModelTree Mark(int cluster, FileMarks marks, bool isSet)
    {
        var mask = (int)marks << ((BitsPerFile * cluster) + 4);
        return new(isSet ? Bits | mask : Bits & ~mask);
    }

    /// <summary>Returns the tree with the initial version of one cluster's file.</summary>
    public ModelTree Reset(int cluster) => new(Bits & ~(127 << (BitsPerFile * cluster)));

    /// <summary>Returns whether the second spec has appended an item to the list of the first spec.</summary>
    public static bool IsExtended(int spec, int later) => GetValue(spec, List) == 1 && GetValue(later, List) == 2;

    /// <summary>Returns the valid manifests of a revision. The text of the second field differs between clusters.</summary>
    /// <param name="isLenient">Whether the operator's policy allows the manifests that are marked as invalid.</param>
    public static Dictionary<ClusterKey, SourcedManifest> Read(string revision, int clusters, bool isLenient)
    {
        var tree = Parse(revision);
        var documents = new Dictionary<ClusterKey, SourcedManifest>();
        for (var cluster = 0; cluster < clusters; cluster++)
        {
            if (!tree.Has(cluster, isLenient ? FileMarks.Deleted : FileMarks.Invalid | FileMarks.Deleted))
            {
                var document = Documents.GetOrAdd((cluster, tree.Spec(cluster), tree.Has(cluster, FileMarks.Suspended)), CreateDocument);
                documents[document.Key] = new(document, new("model", revision));
            }
        }

        return documents;
    }

    private static ClusterManifest CreateDocument((int Cluster, int Spec, bool IsSuspended) file)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var key = Keys[file.Cluster];
        var second = GetValue(file.Spec, List) switch
        {
            1 => none.Add("spec.second[0]", key.Name),
            2 => none.Add("spec.second[0]", key.Name).Add("spec.second[1]", "more"),
            var value => none.Add("spec.second", $"{key.Name}{value}"),
        };
        return new ToyManifest(key, new($"{key.Name}.yaml", 1, 1), "", none, none, file.Spec)
        {
            Fields = second
                .Add("spec.name", key.Name)
                .Add("spec.first", $"{GetValue(file.Spec, 0)}")
                .Add("spec.suspend", file.IsSuspended ? "true" : "false"),
        };
    }
}
