using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// Registers a domain with the program. To add a domain, implement this interface in a new project and add the implementation to the
/// program's list of modules.
/// </summary>
public interface IDomainModule
{
    /// <summary>
    /// The manifest kinds that the domain reads. The first kind defines clusters, and other kinds may also define clusters.
    /// </summary>
    ImmutableArray<DocumentKind> Kinds { get; }

    /// <summary>
    /// The equivalent kinds of other operators. They are read only if a repository's configuration lists their API group.
    /// </summary>
    ImmutableArray<DocumentKind> KindsOfOthers => [];

    /// <summary>The domain's section of the operator's configuration, or null if the domain has no options.</summary>
    DomainOptions? Options => null;

    /// <summary>Whether the configuration enables the domain. The operator does not act on the manifests of a disabled domain.</summary>
    bool IsEnabled => true;

    /// <summary>Whether observing any cluster of this domain requires permission to read Secrets.</summary>
    bool NeedsSecrets => false;

    /// <summary>The programs that validate a rendered configuration before a server loads it.</summary>
    ImmutableArray<DomainTool> Tools => [];

    /// <summary>Names of the domain's meters.</summary>
    ImmutableArray<string> Meters => [];

    /// <summary>Returns the domain-specific CLI commands.</summary>
    /// <param name="program">The services that are available to the commands.</param>
    IEnumerable<Command> Commands(ProgramAccess program) => [];

    /// <summary>The template for new manifests, or null if the domain has no template.</summary>
    DocumentTemplate? Template => null;

    /// <summary>Explains manifests without a live cluster. Null if the domain does not support this feature.</summary>
    IDocumentExplainer? Explainer => null;

    /// <summary>Validates manifests with an external tool. Null if the domain has no such tool.</summary>
    IDocumentCheck? Check => null;

    /// <summary>Creates the domain. If the domain is enabled, this method is called once for each kind that defines clusters.</summary>
    /// <param name="clusters">The kind of cluster to manage, which is one of <see cref="Kinds"/>.</param>
    IClusterDomain Open(DocumentKind clusters, DomainServices services);
}
