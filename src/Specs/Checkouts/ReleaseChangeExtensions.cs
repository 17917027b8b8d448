using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Specs.Checkouts;

public static class ReleaseChangeExtensions
{
    public static bool IsRendered(this ReleaseChange release) => release is { Before: not null, After: not null };

    /// <summary>Returns true if the file defines the release, is one of its inputs, or is in a folder that is an input.</summary>
    public static bool Reads(this ReleaseChange release, string path) =>
        release
            .Inputs.Add(release.Location.Path)
            .Any(input => input is "" or "." || $"{path}/".StartsWith($"{input.TrimEnd('/')}/", StringComparison.Ordinal));
}
