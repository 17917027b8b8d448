using System.Text;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering.Flux;
using GitOpsOperator.Sync.Rendering.Inputs;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

internal sealed class BuiltManifestConverter(SourceTree tree, BuildSources sources, ManifestSource source, RenderedSource rendered)
{
    private readonly Dictionary<IReadOnlyList<string>, IReadOnlyList<string>> _inputs = [];

    public void Add(BuiltManifest manifest)
    {
        var trace = sources.Trace(manifest);
        if (manifest.ContainsSecret)
        {
            RefuseFile(
                trace.File,
                RenderRules.SecretInManifest.Id,
                $"the build copies a Secret's value into {manifest.Kind} {DisplayText.Shorten(manifest.Name)}, which would expose the "
                    + "value in plans and pull request comments. Reference the Secret by name instead"
            );
            return;
        }

        var variables = manifest.SkipsSubstitution ? null : source.Variables;
        var result = variables is null
            ? new(manifest.Text, [])
            : VariableSubstitution.Apply(manifest.Text, variables.Values.GetValueOrDefault);
        tree.ChargeBytes(ReferenceEquals(result.Text, manifest.Text) ? 0 : result.Text.Length * (long)sizeof(char));
        if (manifest.IsOwn)
        {
            AddOwnManifest(manifest.Text, trace, result, variables);
        }
        else
        {
            AddDelivery(trace, variables is null ? result : WithoutUntrustedDefaults(manifest.Text, result, variables), variables);
        }
    }

    private void AddOwnManifest(string builtText, ManifestSources trace, SubstitutionResult result, VariableSet? variables)
    {
        var content = Encoding.UTF8.GetBytes(result.Text);
        if (tree.Limits.ExplainTooLarge(content.Length) is { } sizeError)
        {
            RefuseFile(trace.File, RepositoryLimits.FileTooLargeRule, sizeError);
            return;
        }

        var start = tree.GetStart(trace.File);
        var defaultNamespace = source.DefaultNamespace;

        var identity = BuildInput.ComputeDigest([
            result.Text,
            defaultNamespace?.Text ?? "",
            .. result.Problems.Select(problem => $"{problem}"),
        ]);
        rendered.Files.Add(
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
            manifest.Findings.MoveTo(root.Location);
            DefaultNamespace.Apply(manifest, defaultNamespace);
            if (variables is not null && !result.Problems.IsEmpty)
            {
                // Look for the variables in the original text. A variable that was replaced by its default value no longer appears in the
                // substituted text.
                var original = trace.MapToSources(YamlTrees.Parse(start.Path, new(builtText, 1)).Root ?? root);
                FluxVariables.ReportProblems(original, result.Problems, variables, manifest.Findings);
            }
        }
    }

    /// <summary>
    /// Repeats the variable substitution, but ignores the default value of any variable for which Flux might use a different value. Such a
    /// variable remains unresolved, which causes an error in the manifests that depend on the variable.
    /// </summary>
    private static SubstitutionResult WithoutUntrustedDefaults(string text, SubstitutionResult result, VariableSet variables)
    {
        var untrusted = result
            .Problems.Where(problem => problem.Kind == VariableProblemKind.DefaultUsed && FluxVariables.IsError(problem, variables))
            .ToList();
        if (untrusted.Count == 0)
        {
            return result;
        }

        var strictText = untrusted.Aggregate(
            text,
            (edited, problem) => edited.Replace(problem.Expression, $"${{{problem.Name}}}", StringComparison.Ordinal)
        );
        return VariableSubstitution.Apply(strictText, variables.Values.GetValueOrDefault);
    }

    private void AddDelivery(ManifestSources trace, SubstitutionResult result, VariableSet? variables)
    {
        var document = YamlTrees.Parse(tree.ToDisplay(trace.File), new(result.Text, 1));
        if (!document.IsComplete || trace.MapToSources(document.Root!) is not YamlMapping root)
        {
            throw new BuildException(
                tree.GetStart(trace.File),
                "the manifest is not valid YAML after variable substitution. Check the values of the variables"
            );
        }

        List<string> unresolved =
        [
            .. result.Problems.Where(problem => FluxVariables.IsError(problem, variables!)).Select(problem => problem.Expression),
        ];
        var inputs = GetInputs(trace).Append(trace.File).Where(file => tree.Find(file) is not null);
        rendered.DeliveryManifests.Add(new(DefaultNamespace.Apply(root, source.DefaultNamespace), [.. inputs], unresolved));
    }

    private IReadOnlyList<string> GetInputs(ManifestSources trace) =>
        _inputs.TryGetValue(trace.Inputs, out var inputs)
            ? inputs
            : _inputs[trace.Inputs] = [.. trace.Inputs, .. source.Variables?.Inputs ?? []];

    private void RefuseFile(string file, string rule, string message)
    {
        rendered.Refused.Add(file);
        rendered.Findings.Add(new(FindingSeverity.Error, tree.GetStart(file), "", message, rule));
    }
}
