using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering.Flux;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

internal sealed class BuiltManifestConverter(SourceTree tree, BuildSources sources, ManifestSource source, RenderedSource renderedSource)
{
    private readonly Dictionary<IReadOnlyList<string>, IReadOnlyList<string>> _inputs = [];

    /// <summary>Runs a build, and adds its manifests to the rendered source.</summary>
    /// <exception cref="BuildException">The build failed.</exception>
    public static void AddBuild(
        SourceTree tree,
        KustomizeBuilder builder,
        Kustomization root,
        ManifestSource source,
        RenderedSource renderedSource
    )
    {
        if (root.All.Select(kustomization => kustomization.SettingsError).FirstOrDefault(error => error is not null) is { } settingsError)
        {
            throw settingsError;
        }

        var input = new BuildInput(tree, root);
        var converter = new BuiltManifestConverter(tree, new(tree, input), source, renderedSource);
        foreach (var manifest in builder.Build(input))
        {
            converter.Add(manifest);
        }
    }

    private void Add(BuiltManifest manifest)
    {
        if (manifest.Prerequisite is { } prerequisite)
        {
            renderedSource.PrerequisiteReaders.Add(() => manifest.ContainsSecret ? [] : [ApplySourceSettings(prerequisite)]);
            return;
        }

        var trace = sources.Trace(manifest);
        if (manifest.ContainsSecret)
        {
            RefuseFile(
                trace.File,
                RenderRules.SecretInManifest.Id,
                $"the build copies a Secret's value into {manifest.Kind} {DisplayText.EscapeAndShorten(manifest.Name)}, "
                    + "which would expose the "
                    + "value in plans and pull request comments. Reference the Secret by name instead"
            );
            return;
        }

        var variables = manifest.SkipsSubstitution ? null : source.Variables;
        var substitution = variables is null
            ? new SubstitutionResult(manifest.Text, Problems: [])
            : VariableSubstitution.Apply(manifest.Text, variables.Values.GetValueOrDefault);
        var allocatedBytes = ReferenceEquals(substitution.Text, manifest.Text) ? 0 : substitution.Text.Length * (long)sizeof(char);
        tree.ChargeBytes(allocatedBytes);
        if (manifest.IsOwn)
        {
            AddOwnManifest(manifest.Text, trace, substitution, variables);
        }
        else
        {
            var trustedSubstitution = variables is null ? substitution : WithoutUntrustedDefaults(manifest.Text, substitution, variables);
            AddDeliveryManifest(trace, trustedSubstitution, variables);
        }
    }

    private Prerequisite ApplySourceSettings(Prerequisite item)
    {
        string Substitute(string text) =>
            source.Variables is { } variables ? VariableSubstitution.Apply(text, variables.Values.GetValueOrDefault).Text : text;

        var substitutedItem = item with { Name = Substitute(item.Name), Json = Substitute(item.Json) };
        return substitutedItem.WithNamespace(Substitute(item.Namespace ?? "")).WithDefaultNamespace(source.DefaultNamespace?.Text);
    }

    private void AddOwnManifest(string builtText, ManifestSources trace, SubstitutionResult substitution, VariableSet? variables)
    {
        var content = Encoding.UTF8.GetBytes(substitution.Text);
        if (tree.Limits.FindFileSizeError(content.Length) is { } sizeError)
        {
            RefuseFile(trace.File, RepositoryLimits.FileTooLargeRule, sizeError);
            return;
        }

        var start = tree.GetStartLocation(trace.File);
        var defaultNamespace = source.DefaultNamespace;
        var hold = trace.Hold ?? source.Hold;

        var identity = BuildInput.ComputeDigest([
            substitution.Text,
            defaultNamespace?.Text ?? "",
            hold?.Reason ?? "",
            .. substitution.Problems.Select(problem => $"{problem}"),
        ]);
        renderedSource.Files.Add(
            new(trace.File, content, identity, GetInputs(trace))
            {
                Complete = CompleteManifest,
                IsBuilt = true,
                IsSubstituted = source.Variables is not null,
            }
        );

        void CompleteManifest(YamlDocument manifest)
        {
            var root = trace.MapToSources(manifest.Root ?? YamlTrees.ToMapping(start));
            manifest.ReplaceRoot(root);
            manifest.Findings.SetAllLocations(root.Location);
            DefaultNamespace.Apply(manifest, defaultNamespace);
            hold?.AddErrorTo(manifest);
            if (variables is not null && !substitution.Problems.IsEmpty)
            {
                // Look for the variables in the original text. A variable that was replaced by its default value no longer appears in the
                // substituted text.
                var unsubstitutedRoot = trace.MapToSources(YamlTrees.Parse(start.Path, new(builtText, 1)).Root ?? root);
                FluxVariables.ReportProblems(unsubstitutedRoot, substitution.Problems, variables, manifest.Findings);
            }
        }
    }

    /// <summary>
    /// Repeats the variable substitution, but ignores the default value of any variable for which Flux might use a different value. Such a
    /// variable remains unresolved, which causes an error in the manifests that depend on the variable.
    /// </summary>
    private static SubstitutionResult WithoutUntrustedDefaults(string text, SubstitutionResult substitution, VariableSet variables)
    {
        var untrustedDefaults = substitution
            .Problems.Where(problem => problem.Kind == VariableProblemKind.DefaultUsed && FluxVariables.IsError(problem, variables))
            .ToList();
        if (untrustedDefaults.Count == 0)
        {
            return substitution;
        }

        var strictText = text;
        foreach (var problem in untrustedDefaults)
        {
            var expressionWithoutDefault = "${" + problem.Name + "}";
            strictText = strictText.Replace(problem.Expression, expressionWithoutDefault, StringComparison.Ordinal);
        }
        return VariableSubstitution.Apply(strictText, variables.Values.GetValueOrDefault);
    }

    private void AddDeliveryManifest(ManifestSources trace, SubstitutionResult substitution, VariableSet? variables)
    {
        var document = YamlTrees.Parse(tree.ToDisplay(trace.File), new(substitution.Text, 1));
        var root = document.IsComplete ? trace.MapToSources(document.Root!) as YamlMapping : null;
        if (root is null)
        {
            throw new BuildException(
                tree.GetStartLocation(trace.File),
                "the manifest is not valid YAML after variable substitution. Check the values of the variables"
            );
        }

        List<string> unresolvedExpressions =
        [
            .. substitution.Problems.Where(problem => FluxVariables.IsError(problem, variables!)).Select(problem => problem.Expression),
        ];
        var inputs = GetInputs(trace).Append(trace.File).Where(file => tree.Find(file) is not null);
        renderedSource.DeliveryManifests.Add(
            new(DefaultNamespace.Apply(root, source.DefaultNamespace), [.. inputs], unresolvedExpressions) { Hold = trace.Hold }
        );
    }

    private IReadOnlyList<string> GetInputs(ManifestSources trace)
    {
        if (!_inputs.TryGetValue(trace.Inputs, out var inputs))
        {
            inputs = [.. trace.Inputs, .. source.Variables?.Inputs ?? []];
            _inputs[trace.Inputs] = inputs;
        }

        return inputs;
    }

    private void RefuseFile(string file, string rule, string message)
    {
        renderedSource.Refused.Add(file);
        renderedSource.Findings.Add(new(FindingSeverity.Error, tree.GetStartLocation(file), "", message, rule));
    }
}
