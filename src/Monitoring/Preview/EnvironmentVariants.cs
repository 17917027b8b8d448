using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Keeps apart the manifests that several overlays or clusters define under the same name.</summary>
public static class EnvironmentVariants
{
    /// <summary>
    /// Makes the keys of the resources unique. Environments with the same change share one resource. Otherwise, each gets its own copy of a
    /// rule manifest. The names of other kinds appear in the server's configuration, so only one of their changes can be compared.
    /// </summary>
    /// <param name="serverLabels">The values of the server's external labels.</param>
    /// <param name="otherEnvironments">The environments that are known to have another server.</param>
    public static (RenderedChange Checkout, CheckoutReport Report) Separate(
        RenderedChange checkout,
        HashSet<string> serverLabels,
        IEnumerable<DeploymentEnvironment> otherEnvironments
    )
    {
        var variantsByKey = checkout.Resources.ToLookup(variant => variant.Latest.Key);
        var foreignEnvironments = variantsByKey
            .Select(copies => copies.SelectMany(copy => copy.Environments).ToLookup(environment => environment.IsNamedBy(serverLabels)))
            .SelectMany(byIsNamed => byIsNamed.Contains(true) ? byIsNamed[false] : [])
            .Concat(otherEnvironments)
            .ToHashSet();
        var (variants, reports) = (new List<RenderedObject>(), new List<CheckoutReport>());
        foreach (var group in variantsByKey)
        {
            if (group.Key.Domain == "prometheusrule")
            {
                variants.AddRange(group.Select(variant => group.Count() > 1 ? AddEnvironmentToName(variant) : variant));
                continue;
            }

            var candidates = group
                .Where(variant => !foreignEnvironments.IsSupersetOf(variant.Environments))
                .OrderBy(variant => !variant.IsChanged)
                .ToList();
            variants.AddRange(candidates.Take(1));
            reports.Add(ReportOtherVariants(group, candidates));
        }

        CheckoutVersion Replace(CheckoutVersion version, Func<RenderedObject, ClusterManifest?> select) =>
            version with
            {
                Manifests = version.Manifests with { Resources = [.. variants.Select(select).OfType<ClusterManifest>()] },
            };
        checkout = checkout with
        {
            Before = Replace(checkout.Before, item => item.Before),
            After = Replace(checkout.After, item => item.After),
        };
        return (checkout, CheckoutReport.Sum(reports));
    }

    /// <param name="candidates">The variants that may belong to the server. Only the first one is compared.</param>
    private static CheckoutReport ReportOtherVariants(IEnumerable<RenderedObject> variants, List<RenderedObject> candidates) =>
        new()
        {
            AssumedEnvironments = candidates is [{ IsChanged: true } assumed, _, ..] ? [JoinEnvironments(assumed)] : [],
            NotPreviewed =
            [
                .. from skipped in variants.Except(candidates.Take(1))
                where skipped.IsChanged
                let cause = candidates.Contains(skipped)
                    ? $"differently in {JoinEnvironments(skipped)}"
                    : $"in {JoinEnvironments(skipped)}, which is not the environment of the server"
                let reason = $"{skipped.Latest.Key} changes {cause}. Preview that folder with its own server"
                select new SkippedChange(skipped.Latest.Location.Path, reason),
            ],
        };

    private static DeploymentEnvironment JoinEnvironments(RenderedObject variant) => new(AlertingText.FormatList(variant.Environments));

    private static RenderedObject AddEnvironmentToName(RenderedObject variant)
    {
        ClusterManifest? Rename(ClusterManifest? item) =>
            item is null ? null : item with { Key = JoinEnvironments(variant).Qualify(item.Key) };
        return variant with { Before = Rename(variant.Before), After = Rename(variant.After) };
    }
}
