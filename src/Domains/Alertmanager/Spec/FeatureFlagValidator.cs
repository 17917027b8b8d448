using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Validates <c>spec.enableFeatures</c>, because Alertmanager exits during startup if a feature is unknown
/// (https://github.com/prometheus/alertmanager/blob/main/featurecontrol/featurecontrol.go). The feature table may be incomplete, so an
/// unknown feature causes only a warning.
/// </summary>
internal static class FeatureFlagValidator
{
    private const int FirstMinorWithFeatures = 27;
    private const int NotRemoved = int.MaxValue;

    /// <summary>The known features, each with the first and last 0.x minor release that supports it.</summary>
    private static readonly (string Name, int First, int Last)[] KnownFeatures =
    [
        ("alert-names-in-metrics", 31, NotRemoved),
        ("auto-gomaxprocs", 28, 32),
        ("auto-gomemlimit", 28, 34),
        ("classic-mode", FirstMinorWithFeatures, NotRemoved),
        ("event-recorder", 33, NotRemoved),
        ("group-key-in-metrics", 33, NotRemoved),
        ("receiver-name-in-metrics", FirstMinorWithFeatures, NotRemoved),
        ("utf8-strict-mode", FirstMinorWithFeatures, NotRemoved),
    ];

    /// <param name="parsedSpec">The spec with the API server's defaults.</param>
    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        // The operator does not pass feature flags to older releases.
        if (AdditionalArgsValidator.FindVersionIfKnown(parsedSpec) is not { Major: 0, Minor: >= FirstMinorWithFeatures } version)
        {
            return;
        }

        // The flag is a comma-separated list, so one entry can contain several features.
        var features = parsedSpec["enableFeatures"].Texts.SelectMany(featureList => featureList.Split(',')).ToList();
        WarnAboutUnknownFeatures(spec, features, version);
        RejectConflictingModes(spec, features);
    }

    private static void WarnAboutUnknownFeatures(Fields spec, List<string> features, AlertmanagerVersion version)
    {
        var supportedFeatures = KnownFeatures
            .Where(feature => feature.First <= version.Minor && version.Minor <= feature.Last)
            .Select(feature => feature.Name);

        var isNewerThanTable = AdditionalArgsValidator.Flags.IsNewerThanTable(new(version.Major, version.Minor, version.Patch));
        foreach (var name in features.Except(supportedFeatures))
        {
            var mayBeNew = isNewerThanTable && KnownFeatures.All(feature => feature.Name != name);
            var problem = mayBeNew
                ? $"cannot check the feature {DisplayText.Quote(name)}, because Alertmanager {version} is newer than the operator's list "
                    + "of features. If this release does not have the feature, it fails to start"
                : $"unknown feature {DisplayText.Quote(name)} would prevent Alertmanager {version} from starting";
            var hint = NearestName.FormatHint(name, [.. supportedFeatures]);
            spec.Warn("enableFeatures", $"{problem} ({hint})", AlertmanagerValidationRules.RefusedByAlertmanager);
        }
    }

    private static void RejectConflictingModes(Fields spec, List<string> features)
    {
        if (features.Contains("classic-mode") && features.Contains("utf8-strict-mode"))
        {
            spec.AddError(
                "enableFeatures",
                "Alertmanager cannot start with both classic-mode and utf8-strict-mode enabled. Remove one of these features",
                AlertmanagerValidationRules.RefusedByAlertmanager
            );
        }
    }
}
