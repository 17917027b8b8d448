using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Members.Certificates;

public static class SubjectAltNamesReader
{
    /// <summary>Returns the names separated by commas, or null if there are none.</summary>
    public static string? Read(SpecSection tls, Rule rule)
    {
        var names = tls["subjectAltNames"].Texts.ToList();
        foreach (var name in names)
        {
            ValidateAltName(tls, name, rule);
        }

        return names.Count == 0 ? null : string.Join(',', names);
    }

    private static void ValidateAltName(SpecSection tls, string name, Rule rule)
    {
        var normalizedName = HostName.Normalize(name);
        if (normalizedName is null)
        {
            var advice = tls.GetAdvice("subjectAltNames");
            tls.AddError("subjectAltNames", $"{DisplayText.Quote(name)} is neither a DNS name nor an IP address: {advice}", rule);
        }
        else if (HostName.HasLongLabel(normalizedName))
        {
            tls.Warn(
                "subjectAltNames",
                $"{DisplayText.Quote(name)} is omitted from certificates, because {HostName.LabelLimit}. Use a shorter name",
                rule
            );
        }
        else if (IsNonCanonicalIPv4Address(name, normalizedName))
        {
            tls.Warn(
                "subjectAltNames",
                $"{DisplayText.Quote(name)} is interpreted as the IP address {normalizedName}. "
                    + $"If you meant this address, write it as {normalizedName}",
                rule
            );
        }
    }

    private static bool IsNonCanonicalIPv4Address(string name, string normalizedName)
    {
        var isIPv6Address = name.Contains(':', StringComparison.Ordinal);
        var isCanonical = normalizedName.Equals(name, StringComparison.OrdinalIgnoreCase);
        return !isIPv6Address && !isCanonical;
    }
}
