using System.Collections.Immutable;
using System.IO.Enumeration;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs;

/// <summary>
/// What the documents of one repository may decide on. A document outside of it is a finding, and its cluster stays as it last was: whoever
/// may write to a repository has the rights of that repository, not those of the operator.
/// </summary>
public sealed record DocumentPolicy
{
    private const string Option = "repositories.allow";
    private const string ChooseNamespace = "choose one of these if it is new (what runs does not move, and would start empty there)";

    public static readonly DocumentPolicy Everything = new();

    /// <summary>Namespaces, <c>*</c> standing for any number of characters. Default: all.</summary>
    public ImmutableArray<string> Namespaces { get; init; } = ["*"];

    /// <summary>Namespaces that the operator sees at all, whatever repository it is. Empty: all.</summary>
    public ImmutableArray<string> VisibleNamespaces { get; init; } = [];

    /// <summary>Kinds by name, <c>*</c> as above.</summary>
    public ImmutableArray<string> Kinds { get; init; } = ["*"];

    /// <summary>
    /// Registries (<c>registry.example.com:5000</c>) and what lies below a path in them (<c>gcr.io/etcd-development</c>); <c>*</c> for
    /// all. An image without a registry is one of <c>docker.io</c>, as container runtimes read it.
    /// </summary>
    public ImmutableArray<string> Images { get; init; } = ["*"];

    /// <summary>
    /// What pods may have of <see cref="PodPrivileges.Names"/>, <c>*</c> as above. Null where nobody has said, as where a document is read
    /// without the operator's configuration: then it is told and not refused.
    /// </summary>
    public ImmutableArray<string>? Privileges { get; init; }

    /// <summary>Service accounts that pods may run as, <c>*</c> as above.</summary>
    public ImmutableArray<string> ServiceAccounts { get; init; } = ["*"];

    /// <summary>
    /// Servers whose data documents may take over (<c>importFrom</c>), as <c>HOST</c> or <c>HOST:PORT</c>, <c>*</c> as above. The operator
    /// itself calls them. Null where nobody has said: then any, but none for a document that is not merged yet.
    /// </summary>
    public ImmutableArray<string>? ImportFrom { get; init; }

    /// <summary>Types of Services by which clusters may be reached from outside of Kubernetes, <c>*</c> as above. Default: all.</summary>
    public ImmutableArray<string> OpenServices { get; init; } = ["*"];

    /// <summary>Documents may ask for volumes to be deleted. Default: they may.</summary>
    public bool VolumeDeletion { get; init; } = true;

    /// <summary>Returns whether a document of this kind may stand for this namespace at all.</summary>
    public bool Allows(string kind, string @namespace) => Matches(Kinds, kind) && Reaches(@namespace);

    /// <summary>Returns whether documents may use what is in a namespace.</summary>
    public bool Reaches(string @namespace) => Matches(Namespaces, @namespace) && Sees(@namespace);

    /// <summary>Returns whether the operator may call a server that is to be taken over, or that such a server lists.</summary>
    /// <param name="isMerged">Whether the document is in the followed branch. Anybody who may push a branch can propose one.</param>
    public bool MayCall(string url, bool isMerged) =>
        ImportFrom is not { } allowed
            ? isMerged
            : Uri.TryCreate(url, UriKind.Absolute, out var server)
                && (Matches(allowed, server.IdnHost) || Matches(allowed, $"{server.IdnHost}:{server.Port}"));

    /// <param name="kind">The name of the document's kind.</param>
    internal IEnumerable<Finding> Findings(ClusterDocument document, string kind)
    {
        if (!Matches(Kinds, kind))
        {
            yield return CreateFinding(
                document,
                "kind",
                $"{kind} may not be defined by this repository, only {Allowed(Kinds)}",
                DocumentRules.KindNotAllowed
            );
        }

        if (!Matches(Namespaces, document.Key.Namespace))
        {
            yield return CreateFinding(
                document,
                "metadata.namespace",
                $"{DescribeNamespace(document)} may not be used by this repository, only {Allowed(Namespaces)}",
                DocumentRules.NamespaceNotAllowed,
                ChooseNamespace
            );
        }

        if (!Sees(document.Key.Namespace))
        {
            yield return CreateFinding(
                document,
                "metadata.namespace",
                $"{DescribeNamespace(document)} is not seen by this operator, only {Allowed(VisibleNamespaces)}",
                DocumentRules.NamespaceNotAllowed,
                ChooseNamespace,
                option: "namespaces"
            );
        }

        if (document.DeletesVolumes && !VolumeDeletion)
        {
            yield return CreateFinding(
                document,
                "spec.deleteVolumes",
                "volumes may not be deleted by this repository",
                DocumentRules.DeletionNotAllowed,
                "leave it out"
            );
        }

        foreach (var privilege in document.Privileges.Where(asked => !Matches(Privileges ?? [], asked.Name)))
        {
            yield return Privileges is null
                ? new(
                    FindingSeverity.Warning,
                    document.Location,
                    privilege.Field,
                    $"{Shown.Quoted(privilege.Value)} is {PodPrivileges.Names[privilege.Name]}; an operator applies the document only "
                        + $"where its configuration allows that ({Option}.privileges: {privilege.Name})",
                    DocumentRules.PrivilegeNotAllowed.Id,
                    document.Key
                )
                : CreateFinding(
                    document,
                    privilege.Field,
                    $"{Shown.Quoted(privilege.Value)} is {PodPrivileges.Names[privilege.Name]}, which this repository may not have",
                    DocumentRules.PrivilegeNotAllowed,
                    "leave it out",
                    $"{Option}.privileges: {privilege.Name}"
                );
        }

        if (document.ServiceAccount is var (named, account) && !Matches(ServiceAccounts, account))
        {
            yield return CreateFinding(
                document,
                named,
                $"pods of this repository may not run as service account {Shown.Quoted(account)}, only as {Allowed(ServiceAccounts)}",
                DocumentRules.ServiceAccountNotAllowed
            );
        }

        if (document.ImportedServer is var (importing, url) && !MayCall(url, isMerged: true))
        {
            yield return CreateFinding(
                document,
                importing,
                $"{Shown.Quoted(url)} may not be taken over by this repository, "
                    + (ImportFrom is { IsEmpty: false } servers ? $"only {Allowed(servers)}" : "nor any other server"),
                DocumentRules.ImportNotAllowed,
                "leave it out",
                $"{Option}.importFrom"
            );
        }

        if (document.OpenService is var (opening, type) && !Matches(OpenServices, type))
        {
            yield return CreateFinding(
                document,
                opening,
                $"clusters of this repository may not be reached by a Service of type {type}",
                DocumentRules.ServiceNotAllowed,
                "leave it out",
                $"{Option}.openServices: {type}"
            );
        }

        foreach (var (field, image) in document.Images.Where(entry => !IsAllowed(entry.Image)))
        {
            yield return CreateFinding(
                document,
                field,
                $"{Shown.Quoted(image)} may not be run by this repository, only images of {Allowed(Images)}",
                DocumentRules.ImageNotAllowed
            );
        }

        foreach (var warning in FindOtherNamespaces(document))
        {
            yield return warning;
        }
    }

    /// <summary>Warns once for each field that names a namespace which the repository may not use.</summary>
    private IEnumerable<Finding> FindOtherNamespaces(ClusterDocument document)
    {
        var selected = document
            .SelectedNamespaces.Where(named => !Reaches(named.Namespace))
            .Select(named => (named.Field, named.Namespace, Effect: "nothing is selected there"));
        var scraped = document
            .ScrapedNamespaces.Where(named => !Matches(Namespaces, named.Namespace))
            .Select(named => (named.Field, named.Namespace, Effect: "allow does not keep a server from scraping targets there"));
        return selected
            .Concat(scraped)
            .DistinctBy(named => named.Field)
            .Select(named => new Finding(
                FindingSeverity.Warning,
                document.Location,
                named.Field,
                $"names the namespace {Shown.Quoted(named.Namespace)}, which this repository may not use; {named.Effect}",
                DocumentRules.NamespaceNotAllowed.Id,
                document.Key
            ));
    }

    private static string DescribeNamespace(ClusterDocument document)
    {
        var name = Shown.Quoted(document.Key.Namespace);

        // A document that was recalled from the cluster has no fields.
        var isMissing = document.Fields.ContainsKey("metadata.name") && !document.Fields.ContainsKey("metadata.namespace");
        return isMissing ? $"is missing, and the default {name}" : name;
    }

    private static Finding CreateFinding(
        ClusterDocument document,
        string field,
        string message,
        Rule rule,
        string remediation = "choose one of these",
        string option = Option
    ) =>
        new(
            FindingSeverity.Error,
            document.Location,
            field,
            $"{message}; {remediation}, or have the operator's configuration allow it ({option})",
            rule.Id,
            document.Key
        );

    private static string Allowed(ImmutableArray<string> allowed) => string.Join(", ", allowed);

    private bool Sees(string @namespace) => VisibleNamespaces.IsEmpty || VisibleNamespaces.Contains(@namespace);

    private static bool Matches(ImmutableArray<string> allowed, string name) =>
        allowed.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    private bool IsAllowed(string image)
    {
        var name = WithRegistry(image);
        return Images
            .Select(allowed => allowed.TrimEnd('/'))
            .Any(allowed =>
                allowed == "*"
                || (
                    name.StartsWith(allowed, StringComparison.Ordinal)
                    && name.AsSpan(allowed.Length) is [] or ['/' or ':' or '@', ..]
                    && !IsPort(name, allowed)
                )
            );
    }

    /// <summary>A host without a port does not stand for the same host at another port.</summary>
    private static bool IsPort(string image, string allowed) =>
        !allowed.Contains('/', StringComparison.Ordinal) && image.AsSpan(allowed.Length) is [':', ..];

    /// <summary>
    /// As the distribution's reference grammar reads a name: the first part is a host only with a dot, a port or a capital, or as
    /// localhost.
    /// </summary>
    private static string WithRegistry(string image)
    {
        var slash = image.IndexOf('/', StringComparison.Ordinal);
        var host = slash < 0 ? "" : image[..slash];
        if (host.Any(letter => letter is '.' or ':' || char.IsAsciiLetterUpper(letter)) || host == "localhost")
        {
            return image;
        }

        return slash < 0 ? $"docker.io/library/{image}" : $"docker.io/{image}";
    }
}
