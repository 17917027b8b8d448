namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>Collects the variables of a Flux Kustomization's <c>postBuild</c>, and reports the variables that have no value.</summary>
internal static class FluxVariables
{
    /// <returns>The variables, or null if Flux skips substitution because no variable is defined.</returns>
    public static VariableSet? Read(DeliveryManifest kustomization, FluxCatalog catalog)
    {
        var postBuild = kustomization.Manifest.Find("spec", "postBuild");
        var valuesByName = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        var missingSources = new List<string>();
        var inputs = new List<string>();
        var hasUnknownValues = false;
        foreach (var reference in postBuild.GetItems("substituteFrom"))
        {
            var definitions = catalog.FindDefinitionsAndRecordLookup(
                reference.GetText("kind"),
                kustomization.Namespace,
                reference.GetText("name"),
                kustomization
            );
            var isMissing = definitions.Count == 0;
            if (isMissing)
            {
                missingSources.Add(DisplayText.EscapeAndShorten($"{reference.GetText("kind")} {reference.GetText("name")}", 100));
            }

            // In substituteFrom, each entry overrides the entries before it. If a required ConfigMap is not in the repository, that
            // ConfigMap could override any variable that is defined so far. A missing Secret is assumed to contain only credentials and to
            // override no variables.
            var isRequiredConfigMap = reference.GetText("kind") == "ConfigMap" && !reference.IsTrue("optional");
            if (isMissing && isRequiredConfigMap)
            {
                hasUnknownValues = true;
                valuesByName.Keys.ToList().ForEach(name => valuesByName[name] = null);
            }

            inputs.AddRange(definitions.SelectMany(definition => definition.Inputs));
            CopyDefinedValues(definitions, valuesByName);
        }

        foreach (var (name, value) in postBuild.GetEntries("substitute"))
        {
            valuesByName[name.Text] = ReadValue(kustomization, value);
        }

        var isActive = valuesByName.Count > 0 || missingSources.Count > 0 || postBuild.GetText("substituteStrategy") == "Always";
        return isActive ? new(valuesByName, missingSources, inputs) { HasUnknownValues = hasUnknownValues } : null;
    }

    /// <summary>Adds a finding for each variable in a manifest that the operator could not substitute the way Flux would.</summary>
    /// <param name="manifest">The manifest, whose nodes must already point to the source files.</param>
    public static void ReportProblems(YamlNode manifest, IEnumerable<VariableProblem> problems, VariableSet variables, FindingList findings)
    {
        foreach (var problem in problems.Distinct().Take(MaxReported))
        {
            ReportProblem(manifest, problem, variables, findings);
        }
    }

    private static void ReportProblem(YamlNode manifest, VariableProblem problem, VariableSet variables, FindingList findings)
    {
        if (ExplainProblem(problem, variables) is not { } explanation)
        {
            return;
        }

        var uses = YamlScalars
            .Find(manifest, "", text => IsMentioned(problem, text), [])
            .ConvertAll(use => (use.Field, use.Scalar.Location));
        var lacksValue = problem.Kind is VariableProblemKind.Undefined or VariableProblemKind.DefaultUsed;
        var isOnlyInAnnotations = uses.Count > 0 && uses.TrueForAll(use => IsAlertAnnotation(use.Field));
        if (lacksValue && isOnlyInAnnotations)
        {
            findings.Add(CreateAnnotationWarning(problem, uses[0].Location, uses[0].Field));
            return;
        }

        foreach (var (field, location) in uses.DefaultIfEmpty(("", manifest.Location)))
        {
            findings.Add(FindingSeverity.Error, location, field, explanation, ManifestRules.UnresolvedVariable);
        }
    }

    private static Finding CreateAnnotationWarning(VariableProblem problem, SourceLocation location, string field)
    {
        var displayedText = problem.Kind == VariableProblemKind.DefaultUsed ? "its default" : "the expression";
        var message =
            $"cannot read the value of {DisplayText.EscapeAndShorten(problem.Expression)}, so alert annotations show {displayedText}";
        return new(FindingSeverity.Warning, location, field, message, ManifestRules.UnresolvedVariable.Id) { Cause = problem.Name };
    }

    public static bool IsError(VariableProblem problem, VariableSet variables) => ExplainProblem(problem, variables) is not null;

    private const int MaxReported = 50;

    private static void CopyDefinedValues(List<DeliveryManifest> definitions, SortedDictionary<string, string?> valuesByName)
    {
        var definedVariables = definitions.SelectMany(ListDefinedVariables);
        foreach (var sameNameValues in definedVariables.GroupBy(variable => variable.Name, variable => variable.Value))
        {
            // A folder that covers several clusters can define the same ConfigMap twice. Conflicting values are treated as unknown.
            var distinctValues = sameNameValues.Distinct().ToList();
            valuesByName[sameNameValues.Key] = distinctValues.Count == 1 ? distinctValues[0] : null;
        }
    }

    private static bool IsAlertAnnotation(string field) => field.Split('.', '[') is ["spec", "groups", _, "rules", _, "annotations", ..];

    private static bool IsMentioned(VariableProblem problem, string text) =>
        problem.Expression.Length > 0 && text.Contains(problem.Expression, StringComparison.Ordinal);

    private static string? ExplainProblem(VariableProblem problem, VariableSet variables)
    {
        const string Fix = "Define the variable in postBuild.substitute or in a ConfigMap in this repository";
        var expression = DisplayText.EscapeAndShorten(problem.Expression);
        var missingSources = string.Join(", ", variables.MissingSources.Take(3));
        var isDefinedButUnreadable = variables.Values.ContainsKey(problem.Name) && !variables.HasUnknownValues;
        return problem.Kind switch
        {
            VariableProblemKind.InvalidSyntax =>
                $"invalid variable expression {expression}. Correct the syntax, or escape the expression as $${{…}}",
            VariableProblemKind.TooLarge => "cannot substitute variables: the result is too large. Use smaller values",
            _ when isDefinedButUnreadable =>
                $"unresolved variable {expression}: it is defined in a Secret, or its definitions conflict or cannot be resolved. {Fix}",
            _ when missingSources.Length > 0 =>
                $"unresolved variable {expression}: it may be defined in {missingSources}, which is not in this repository. {Fix}",
            VariableProblemKind.Undefined => $"unresolved variable {expression}. {Fix}, or escape it as $${{…}}",
            _ => null,
        };
    }

    /// <summary>The values of a Secret are never used, because manifests are shown in plans and pull request comments.</summary>
    private static IEnumerable<(string Name, string? Value)> ListDefinedVariables(DeliveryManifest source) =>
        source
            .Manifest.GetEntries("data")
            .Concat(source.Manifest.GetEntries("stringData"))
            .Select(entry => (entry.Key.Text, source.Kind == "Secret" || source.Hold is not null ? null : ReadValue(source, entry.Value)));

    /// <summary>Flux removes line breaks from every value.</summary>
    private static string? ReadValue(DeliveryManifest owner, YamlNode node)
    {
        var value = node.GetText();
        var isUnreadable =
            value.StartsWith("ENC[", StringComparison.Ordinal)
            || owner.UnresolvedExpressions.Any(expression => value.Contains(expression, StringComparison.Ordinal));
        return isUnreadable ? null : value.Replace("\n", "", StringComparison.Ordinal);
    }
}
