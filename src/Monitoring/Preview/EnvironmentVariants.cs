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
        var before = checkout.Before.Manifests.Resources.ToLookup(resource => resource.Key);
        var after = checkout.After.Manifests.Resources.ToLookup(resource => resource.Key);
        bool IsNamedByServer(ClusterManifest resource) => DeploymentEnvironment.Of(resource).IsNamedBy(serverLabels);
        var rivals = before.Concat(after).Where(copies => copies.Any(IsNamedByServer)).SelectMany(copies => copies);
        var foreignEnvironments = rivals
            .Where(resource => !IsNamedByServer(resource))
            .Select(DeploymentEnvironment.Of)
            .Concat(otherEnvironments)
            .ToHashSet();
        var (variants, reports) = (new List<Variant>(), new List<CheckoutReport>());
        foreach (var key in before.Concat(after).Select(resources => resources.Key).Distinct())
        {
            var changes = EnvironmentChange.List(
                [.. before[key]],
                [.. after[key]],
                DeploymentEnvironment.Of,
                JoinFields,
                checkout.After.LacksEnvironment
            );
            var group = changes.ConvertAll(change => new Variant(change));
            if (key.Domain == "prometheusrule")
            {
                variants.AddRange(group.Select(variant => group.Count > 1 ? variant.AddEnvironmentToName() : variant));
                continue;
            }

            var candidates = group
                .Where(variant => !foreignEnvironments.IsSupersetOf(variant.Environments))
                .OrderBy(variant => !variant.IsChanged)
                .ToList();
            variants.AddRange(candidates.Take(1));
            reports.Add(ReportOtherVariants(key, group, candidates));
        }

        CheckoutVersion Replace(CheckoutVersion version, Func<Variant, ClusterManifest?> select) =>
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
    private static CheckoutReport ReportOtherVariants(ClusterKey key, List<Variant> variants, List<Variant> candidates) =>
        new()
        {
            AssumedEnvironments = candidates is [{ IsChanged: true } assumed, _, ..] ? [assumed.Environment] : [],
            NotPreviewed =
            [
                .. from skipped in variants.Except(candidates.Take(1))
                where skipped.IsChanged
                let cause = candidates.Contains(skipped)
                    ? $"differently in {skipped.Environment}"
                    : $"in {skipped.Environment}, which is not the environment of the server"
                select (
                    (skipped.After ?? skipped.Before)!.Location.Path,
                    $"{key} changes {cause}. Preview that folder with its own server"
                ),
            ],
        };

    private static string JoinFields(ClusterManifest? manifest) =>
        manifest is null ? "" : string.Join('\n', manifest.DesiredFields.Concat(ManifestChanges.ListSelectableLabels(manifest)));

    /// <summary>The first of several equal manifests takes over the inputs of the others, which thus count as compared.</summary>
    private static ClusterManifest? Merge(List<ClusterManifest> copies) =>
        copies is [{ Origin: { } origin } first, _, ..]
            ? first with
            {
                Origin = origin with { Inputs = new(copies.SelectMany(ManifestChanges.ListFiles).Distinct()) },
            }
            : copies.FirstOrDefault();

    private sealed record Variant(List<DeploymentEnvironment> Environments, ClusterManifest? Before, ClusterManifest? After)
    {
        public Variant(EnvironmentChange<ClusterManifest> change)
            : this(change.Environments, Merge(change.Before), Merge(change.After)) { }

        public DeploymentEnvironment Environment => new(AlertingText.FormatList(Environments));

        public bool IsChanged => JoinFields(Before) != JoinFields(After);

        public Variant AddEnvironmentToName() => this with { Before = Rename(Before), After = Rename(After) };

        private ClusterManifest? Rename(ClusterManifest? item) => item is null ? null : item with { Key = Environment.Qualify(item.Key) };
    }
}
