namespace GitOpsOperator.Domains.Prometheus.Configuration.Sections;

internal static class OtlpSection
{
    public static void AddTo(ConfigMapping configuration, RenderingContext context)
    {
        var settings = context.Spec["otlp"];
        if (!settings.Exists)
        {
            return;
        }

        context.CurrentJobName = "otlp";
        CheckSettings(context, settings);
        var otlp = new ConfigMapping();
        otlp.CopyNonEmpty(context, VersionGates.Otlp.PromoteAttributes, settings["promoteResourceAttributes"]);
        otlp.Copy(context, VersionGates.Otlp.TranslationStrategy, settings["translationStrategy"]);
        otlp.Copy(context, VersionGates.Otlp.KeepIdentifyingAttributes, settings["keepIdentifyingResourceAttributes"]);
        otlp.Copy(context, VersionGates.Otlp.ConvertHistograms, settings["convertHistogramsToNHCB"]);
        otlp.Copy(context, VersionGates.Otlp.PromoteAllAttributes, settings["promoteAllResourceAttributes"]);
        otlp.CopyNonEmpty(context, VersionGates.Otlp.IgnoreResourceAttributes, settings["ignoreResourceAttributes"]);
        otlp.Copy(context, VersionGates.Otlp.PromoteScopeMetadata, settings["promoteScopeMetadata"]);
        otlp.Copy(context, VersionGates.Otlp.UnderscoreSanitization, settings["labelNameUnderscoreSanitization"]);
        otlp.Copy(context, VersionGates.Otlp.PreserveUnderscores, settings["labelNamePreserveMultipleUnderscores"]);
        if (otlp.Count > 0)
        {
            configuration.Add("otlp", otlp);
        }
    }

    /// <summary>
    /// Rejects unsupported or conflicting settings. If these settings were only omitted, Prometheus would name series differently than the
    /// user intended.
    /// </summary>
    private static void CheckSettings(RenderingContext context, SpecNode settings)
    {
        var strategy = settings["translationStrategy"].Text;
        RequireSupport(context, VersionGates.Otlp.Section, isUsed: true);
        RequireSupport(context, VersionGates.Otlp.NoTranslation, isUsed: strategy == "NoTranslation");
        RequireSupport(context, VersionGates.Otlp.UnderscoresWithoutSuffixes, isUsed: strategy == "UnderscoreEscapingWithoutSuffixes");
        if (strategy == "NoUTF8EscapingWithSuffixes" && context.Spec["nameValidationScheme"].Text == "Legacy")
        {
            context.AddError(
                "translationStrategy NoUTF8EscapingWithSuffixes produces names that are invalid under nameValidationScheme Legacy. "
                    + "Change one of these fields"
            );
        }

        if (!VersionGates.Otlp.PromoteAllAttributes.Supports(context.Version))
        {
            return;
        }

        var promotesAll = settings["promoteAllResourceAttributes"].Boolean == true;
        if (promotesAll && settings["promoteResourceAttributes"].Count > 0)
        {
            context.AddError("promoteAllResourceAttributes cannot be combined with promoteResourceAttributes. Remove one of these fields");
        }

        if (!promotesAll && settings["ignoreResourceAttributes"].Count > 0)
        {
            context.AddError("ignoreResourceAttributes can be used only with promoteAllResourceAttributes: true");
        }
    }

    private static void RequireSupport(RenderingContext context, VersionGate gate, bool isUsed)
    {
        if (isUsed && !gate.Supports(context.Version))
        {
            context.AddError($"{gate.Name} requires Prometheus {gate.Since} or later (current version: {context.Version})");
        }
    }
}
