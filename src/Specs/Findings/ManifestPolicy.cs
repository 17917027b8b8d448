using System.IO.Enumeration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Findings;

/// <summary>
/// Restricts the manifests of one source, so that write access to the source does not grant all of the operator's permissions. A
/// manifest that violates the policy is rejected, and its cluster keeps its last known good configuration.
/// </summary>
public sealed record ManifestPolicy
{
    private const string NamespaceRemediation =
        "Choose an allowed namespace (new clusters only, because an existing cluster's data does not move with it)";

    public static readonly ManifestPolicy Everything = new();

    /// <summary>The configuration option that defines this policy. Violations name it in their fix.</summary>
    public string Option { get; init; } = "repositories.allow";

    /// <summary>The allowed namespaces. <c>*</c> matches any number of characters. The default allows all namespaces.</summary>
    public ImmutableArray<string> Namespaces { get; init; } = ["*"];

    /// <summary>
    /// The namespaces that the operator watches. This restriction applies to every repository. An empty list means all namespaces.
    /// </summary>
    public ImmutableArray<string> VisibleNamespaces { get; init; } = [];

    /// <summary>The disabled kinds. The reader skips them, whereas an unknown kind in the operator's own API group is an error.</summary>
    public ImmutableArray<string> DisabledKinds { get; init; } = [];

    /// <summary>The names of the allowed kinds. <c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> Kinds { get; init; } = ["*"];

    /// <summary>
    /// The allowed registries (<c>registry.example.com:5000</c>) or paths within registries (<c>gcr.io/etcd-development</c>). <c>*</c>
    /// allows all images. As in container runtimes, an image without a registry belongs to <c>docker.io</c>.
    /// </summary>
    public ImmutableArray<string> Images { get; init; } = ["*"];

    /// <summary>
    /// The allowed pod privileges from <see cref="PodPrivileges.Names"/>. <c>*</c> is a wildcard. Null if the setting is unknown, for
    /// example when a manifest is validated without the operator's configuration. If the setting is unknown, requesting a privilege causes
    /// a warning instead of an error.
    /// </summary>
    public ImmutableArray<string>? Privileges { get; init; }

    /// <summary>The service accounts that pods may run as. <c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> ServiceAccounts { get; init; } = ["*"];

    /// <summary>
    /// The servers that the operator may contact for <c>importFrom</c>, as <c>HOST</c> or <c>HOST:PORT</c>. <c>*</c> is a wildcard. Null
    /// allows all servers for manifests on the configured branch, and no servers for manifests in pull requests.
    /// </summary>
    public ImmutableArray<string>? ImportFrom { get; init; }

    /// <summary>
    /// The Service types that may expose clusters outside Kubernetes. <c>*</c> is a wildcard. The default allows all types.
    /// </summary>
    public ImmutableArray<string> OpenServices { get; init; } = ["*"];

    /// <summary>True if manifests may request the deletion of volumes. The default is true.</summary>
    public bool VolumeDeletion { get; init; } = true;

    public bool Allows(string kind, string @namespace) => MatchesAnyPattern(Kinds, kind) && AllowsNamespace(@namespace);

    public bool AllowsNamespace(string @namespace) => MatchesAnyPattern(Namespaces, @namespace) && IsWatched(@namespace);

    /// <summary>
    /// Returns true if the operator may contact a URL to import data. The URL comes from the <c>importFrom</c> field, or is reported by the
    /// server that this field names.
    /// </summary>
    /// <param name="isManifestMerged">
    /// True if the manifest is on the repository's configured branch. Unmerged manifests are less trusted, because any user who can push a
    /// branch can open a pull request.
    /// </param>
    public bool AllowsImport(string url, bool isManifestMerged)
    {
        if (ImportFrom is not { } patterns)
        {
            var isAllowedByDefault = isManifestMerged;
            return isAllowedByDefault;
        }

        if (!Uri.TryCreate(url, UriKind.Absolute, out var server))
        {
            return false;
        }

        return MatchesAnyPattern(patterns, server.IdnHost) || MatchesAnyPattern(patterns, FormatImportServer(url));
    }

    /// <summary>Returns the entry of <see cref="ImportFrom"/> that allows a URL.</summary>
    public static string FormatImportServer(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var server) ? $"{server.IdnHost}:{server.Port}" : url;

    internal IEnumerable<Finding> FindViolations(ClusterManifest manifest, string kind)
    {
        // If the manifest awaits its spec, the remaining checks run when the spec is read from Kubernetes.
        var violations = FindScopeViolations(manifest, kind);
        return manifest.AwaitsSpec
            ? violations.Append<Finding?>(FindVolumeDeletionViolation(manifest)).OfType<Finding>()
            : violations.Concat(FindSpecViolations(manifest));
    }

    private IEnumerable<Finding> FindScopeViolations(ClusterManifest manifest, string kind)
    {
        if (!MatchesAnyPattern(Kinds, kind))
        {
            yield return CreateViolation(
                manifest,
                "kind",
                $"this manifest is not allowed to define {kind} resources (allowed: {FormatList(Kinds)})",
                ManifestRules.KindNotAllowed
            );
        }

        if (!MatchesAnyPattern(Namespaces, manifest.Key.Namespace))
        {
            yield return CreateViolation(
                manifest,
                "metadata.namespace",
                $"this manifest is not allowed to use {DescribeNamespace(manifest)} (allowed: {FormatList(Namespaces)})",
                ManifestRules.NamespaceNotAllowed,
                NamespaceRemediation
            );
        }

        if (!IsWatched(manifest.Key.Namespace))
        {
            yield return CreateViolation(
                manifest,
                "metadata.namespace",
                $"the operator does not watch {DescribeNamespace(manifest)} (allowed: {FormatList(VisibleNamespaces)})",
                ManifestRules.NamespaceNotAllowed,
                NamespaceRemediation,
                option: "namespaces"
            );
        }
    }

    private IEnumerable<Finding> FindSpecViolations(ClusterManifest manifest)
    {
        Finding?[] findings =
        [
            FindVolumeDeletionViolation(manifest),
            .. FindPrivilegeViolations(manifest),
            FindServiceAccountViolation(manifest),
            FindImportViolation(manifest),
            FindServiceViolation(manifest),
            .. FindImageViolations(manifest),
            .. FindDisallowedNamespaceWarnings(manifest),
        ];
        return findings.OfType<Finding>();
    }

    private Finding? FindVolumeDeletionViolation(ClusterManifest manifest)
    {
        const string Message = "this manifest is not allowed to delete volumes";
        return manifest.DeletesVolumes && !VolumeDeletion
            ? CreateViolation(manifest, "spec.deleteVolumes", Message, ManifestRules.DeletionNotAllowed, "Remove the field")
            : null;
    }

    private IEnumerable<Finding> FindPrivilegeViolations(ClusterManifest manifest) =>
        manifest
            .Privileges.Where(privilege => !MatchesAnyPattern(Privileges ?? [], privilege.Name))
            .Select(privilege => CreatePrivilegeFinding(manifest, privilege));

    private Finding? FindServiceAccountViolation(ClusterManifest manifest)
    {
        if (manifest.ServiceAccount is not var (field, account) || MatchesAnyPattern(ServiceAccounts, account))
        {
            return null;
        }

        var message =
            $"this manifest is not allowed to run pods as service account {DisplayText.Quote(account)} (allowed: "
            + $"{FormatList(ServiceAccounts)})";
        return CreateViolation(manifest, field, message, ManifestRules.ServiceAccountNotAllowed);
    }

    private Finding? FindImportViolation(ClusterManifest manifest)
    {
        if (manifest.ImportedServer is not var (field, url) || AllowsImport(url, isManifestMerged: true))
        {
            return null;
        }

        var allowedServersHint = ImportFrom is { IsEmpty: false } servers ? $"(allowed: {FormatList(servers)})" : "or any other server";
        var message = $"this manifest is not allowed to import data from {DisplayText.Quote(FormatImportServer(url))} {allowedServersHint}";
        return CreateViolation(manifest, field, message, ManifestRules.ImportNotAllowed, "Remove the field", $"{Option}.importFrom");
    }

    private Finding? FindServiceViolation(ClusterManifest manifest)
    {
        if (manifest.OpenService is not var (field, serviceType) || MatchesAnyPattern(OpenServices, serviceType))
        {
            return null;
        }

        var message = $"this manifest is not allowed to expose clusters with a Service of type {serviceType}";
        var option = $"{Option}.openServices: {serviceType}";
        return CreateViolation(manifest, field, message, ManifestRules.ServiceNotAllowed, "Remove the field", option);
    }

    private IEnumerable<Finding> FindImageViolations(ClusterManifest manifest)
    {
        foreach (var (field, image) in manifest.Images.Where(entry => !AllowsImage(entry.Image)))
        {
            var message =
                $"this manifest is not allowed to run image {DisplayText.Quote(image)} (allowed registries: {FormatList(Images)})";
            yield return CreateViolation(manifest, field, message, ManifestRules.ImageNotAllowed);
        }
    }

    private Finding CreatePrivilegeFinding(ClusterManifest manifest, PodPrivilege privilege)
    {
        var requestDescription = $"{DisplayText.Quote(privilege.Value)} requests {PodPrivileges.Names[privilege.Name]}";
        var option = $"{Option}.privileges: {privilege.Name}";
        var rule = ManifestRules.PrivilegeNotAllowed;
        if (Privileges is null)
        {
            var warning =
                $"{requestDescription}. The manifest is applied only if the operator's configuration allows this privilege ({option})";
            return new(FindingSeverity.Warning, manifest.Location, privilege.Field, warning, rule.Id, manifest.Key);
        }

        var error = $"{requestDescription}. This manifest is not allowed to use this privilege";
        return CreateViolation(manifest, privilege.Field, error, rule, "Remove the field", option);
    }

    /// <summary>Returns one warning for each field that refers to a namespace that the policy does not allow.</summary>
    private IEnumerable<Finding> FindDisallowedNamespaceWarnings(ClusterManifest manifest)
    {
        var warnings = new List<Finding>();
        foreach (var (field, namespaceName) in manifest.SelectedNamespaces)
        {
            if (!AllowsNamespace(namespaceName))
            {
                warnings.Add(CreateNamespaceWarning(manifest, field, namespaceName, "Resources in that namespace are ignored"));
            }
        }

        foreach (var (field, namespaceName) in manifest.ScrapedNamespaces)
        {
            if (!MatchesAnyPattern(Namespaces, namespaceName))
            {
                warnings.Add(
                    CreateNamespaceWarning(manifest, field, namespaceName, "However, targets in that namespace can still be scraped")
                );
            }
        }

        return warnings.DistinctBy(warning => warning.Field);
    }

    private static Finding CreateNamespaceWarning(ClusterManifest manifest, string field, string namespaceName, string consequence)
    {
        var message = $"this manifest is not allowed to use namespace {DisplayText.Quote(namespaceName)}. {consequence}";
        return new(FindingSeverity.Warning, manifest.Location, field, message, ManifestRules.NamespaceNotAllowed.Id, manifest.Key);
    }

    private static string DescribeNamespace(ClusterManifest manifest)
    {
        var quotedName = DisplayText.Quote(manifest.Key.Namespace);

        // If the manifest was restored from the operator's state in Kubernetes, Fields is empty.
        var isDefaulted = manifest.Fields.ContainsKey("metadata.name") && !manifest.Fields.ContainsKey("metadata.namespace");
        return isDefaulted ? $"namespace {quotedName}, the default when metadata.namespace is not set" : $"namespace {quotedName}";
    }

    private Finding CreateViolation(
        ClusterManifest manifest,
        string field,
        string message,
        Rule rule,
        string remediation = "Use an allowed value",
        string? option = null
    ) =>
        new(
            FindingSeverity.Error,
            manifest.Location,
            field,
            $"{message}. {remediation}, or change the operator's configuration ({option ?? Option})",
            rule.Id,
            manifest.Key
        );

    private static string FormatList(ImmutableArray<string> patterns) => string.Join(", ", patterns);

    private bool IsWatched(string @namespace) => VisibleNamespaces.IsEmpty || VisibleNamespaces.Contains(@namespace);

    private static bool MatchesAnyPattern(ImmutableArray<string> patterns, string name) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    private bool AllowsImage(string image)
    {
        var qualifiedImage = AddDefaultRegistry(image);
        return Images.Select(registry => registry.TrimEnd('/')).Any(registry => registry == "*" || IsInRegistry(qualifiedImage, registry));
    }

    private static bool IsInRegistry(string image, string registry) =>
        image.StartsWith(registry, StringComparison.Ordinal)
        && image.AsSpan(registry.Length) is [] or ['/' or ':' or '@', ..]
        && !IsFollowedByPort(image, registry);

    /// <summary>
    /// Returns true if the allowed host is followed by a port in the image name. Allowing <c>HOST</c> must not allow <c>HOST:PORT</c>.
    /// </summary>
    private static bool IsFollowedByPort(string image, string registry) =>
        !registry.Contains('/', StringComparison.Ordinal) && image.AsSpan(registry.Length) is [':', ..];

    /// <summary>
    /// Adds <c>docker.io</c> to an image name that has no registry. The first component of an image name is a registry only if it is
    /// <c>localhost</c>, or if it contains a dot, a port or an uppercase letter.
    /// </summary>
    public static string AddDefaultRegistry(string image)
    {
        var slashIndex = image.IndexOf('/', StringComparison.Ordinal);
        var host = slashIndex < 0 ? "" : image[..slashIndex];
        var hasRegistry = host.Any(letter => letter is '.' or ':' || char.IsAsciiLetterUpper(letter)) || host == "localhost";
        if (hasRegistry)
        {
            return image;
        }

        return slashIndex < 0 ? $"docker.io/library/{image}" : $"docker.io/{image}";
    }
}
