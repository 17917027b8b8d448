namespace GitOpsOperator.Specs.Reading;

/// <summary>Recognizes the files of Jsonnet, CUE, Terraform and Helmfile, which can generate manifests but are never evaluated.</summary>
public static partial class GeneratorFiles
{
    public static bool Contains(string path) => PathRegex().IsMatch(path);

    [GeneratedRegex(@"\.(?:jsonnet|libsonnet|cue|tf|tfvars|gotmpl)\z|(?:\A|/)helmfile")]
    private static partial Regex PathRegex();
}
