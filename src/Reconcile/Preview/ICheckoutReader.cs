using System.CommandLine;

namespace GitOpsOperator.Reconcile.Preview;

/// <summary>Reads rules or routes for the <c>preview</c> command. Each instance belongs to one run of the command.</summary>
public interface ICheckoutReader<TChange> : IDisposable
{
    IEnumerable<Option> Options { get; }

    Task<TChange> ReadAsync(CheckoutComparison checkout, ParseResult parsed, CancellationToken cancellationToken);
}

/// <param name="Manifests">The result of rendering the folder with Kustomize, Flux and Argo CD.</param>
/// <param name="Texts">The unmodified text of each YAML file, by path.</param>
public sealed record CheckoutVersion(DesiredState Manifests, ImmutableSortedDictionary<string, string> Texts);

/// <summary>A folder at the base commit and in the working copy. The readers add their problems.</summary>
public sealed record CheckoutComparison(CheckoutVersion Before, CheckoutVersion After, TimeSpan RequestTimeout)
{
    public List<Finding> Findings { get; } = [];

    /// <inheritdoc cref="AlertPreview.Notes"/>
    public List<string> Notes { get; } = [];

    /// <summary>The reasons why a server cannot be queried.</summary>
    public List<string> ServerErrors { get; } = [];

    /// <summary>The changes that may affect alerts but were not previewed, as sentences without periods.</summary>
    public List<string> UncheckedChanges { get; } = [];

    /// <summary>Each version of each changed file.</summary>
    public IEnumerable<(string Path, string Text, CheckoutVersion Version)> ChangedTexts =>
        from version in new[] { Before, After }
        from file in version.Texts
        where IsChanged(file.Key)
        select (file.Key, file.Value, version);

    public bool IsChanged(string path) => Before.Texts.GetValueOrDefault(path) != After.Texts.GetValueOrDefault(path);
}
