using System.Text;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering.Flux;
using GitOpsOperator.Sync.Rendering.Inputs;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>
/// Processes each manifest from a Kustomize build and adds the manifest to the render result. Processing includes substituting Flux
/// variables and applying the default namespace.
/// </summary>
internal sealed class BuiltManifestConverter(SourceTree tree, BuildSources sources, ManifestSource source, RenderedSource rendered)
{
    private readonly Dictionary<IReadOnlyList<string>, IReadOnlyList<string>> _inputs = [];

    public void Add(BuiltManifest manifest)
    {
        var traced = sources.Trace(manifest);
        if (manifest.ContainsSecret)
        {
            Refuse(
                traced.File,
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
        tree.Spend(ReferenceEquals(result.Text, manifest.Text) ? 0 : result.Text.Length * (long)sizeof(char));
        if (manifest.IsOwn)
        {
            AddOwn(manifest.Text, traced, result, variables);
        }
        else
        {
            AddDelivery(traced, variables is null ? result : WithoutUntrustedDefaults(manifest.Text, result, variables), variables);
        }
    }

    private void AddOwn(string builtText, ManifestSources traced, SubstitutionResult result, VariableSet? variables)
    {
        var content = Encoding.UTF8.GetBytes(result.Text);
        if (tree.Limits.ExplainTooLarge(content.Length) is { } tooLarge)
        {
            Refuse(traced.File, RepositoryLimits.FileTooLargeRule, tooLarge);
            return;
        }

        var start = tree.StartOf(traced.File);
        var defaultNamespace = source.DefaultNamespace;

        var identity = BuildInput.Digest([result.Text, defaultNamespace?.Text ?? "", .. result.Problems.Select(p => $"{p}")]);
        rendered.Files.Add(
            new(traced.File, content, identity, InputsOf(traced))
            {
                Complete = Complete,
                IsBuilt = true,
                IsSubstituted = source.Variables is not null,
            }
        );

        void Complete(YamlDocument manifest)
        {
            var root = traced.MapToSources(manifest.Root ?? YamlTrees.Mapping(start));
            manifest.ReplaceRoot(root);
            manifest.Findings.MoveTo(root.Location);
            DefaultNamespace.Apply(manifest, defaultNamespace);
            if (variables is not null && !result.Problems.IsEmpty)
            {
                // Look for the variables in the original text. A variable that was replaced by its default value no longer appears in the
                // substituted text.
                var original = traced.MapToSources(YamlTrees.Parse(start.Path, new(builtText, 1)).Root ?? root);
                FluxVariables.Report(original, result.Problems, variables, manifest.Findings);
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

        var required = untrusted.Aggregate(
            text,
            (edited, problem) => edited.Replace(problem.Expression, $"${{{problem.Name}}}", StringComparison.Ordinal)
        );
        return VariableSubstitution.Apply(required, variables.Values.GetValueOrDefault);
    }

    private void AddDelivery(ManifestSources traced, SubstitutionResult result, VariableSet? variables)
    {
        var parsed = YamlTrees.Parse(tree.Show(traced.File), new(result.Text, 1));
        if (!parsed.IsWhole || traced.MapToSources(parsed.Root!) is not YamlMapping root)
        {
            throw new BuildException(
                tree.StartOf(traced.File),
                "the manifest is not valid YAML after variable substitution. Check the values of the variables"
            );
        }

        List<string> unresolved =
        [
            .. result.Problems.Where(problem => FluxVariables.IsError(problem, variables!)).Select(p => p.Expression),
        ];
        var inputs = InputsOf(traced).Append(traced.File).Where(file => tree.Find(file) is not null);
        rendered.DeliveryManifests.Add(new(DefaultNamespace.Apply(root, source.DefaultNamespace), [.. inputs], unresolved));
    }

    private IReadOnlyList<string> InputsOf(ManifestSources traced) =>
        _inputs.TryGetValue(traced.Inputs, out var known)
            ? known
            : _inputs[traced.Inputs] = [.. traced.Inputs, .. source.Variables?.Inputs ?? []];

    private void Refuse(string file, string rule, string message)
    {
        rendered.Refused.Add(file);
        rendered.Findings.Add(new(FindingSeverity.Error, tree.StartOf(file), "", message, rule));
    }
}
