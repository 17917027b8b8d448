using System.CommandLine;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>The options of <c>convert</c> that apply to kube-prometheus-stack.</summary>
internal sealed class StackOptions
{
    public const string DefaultOperatorNamespace = "gitops-operator-system";

    public StackOptions()
    {
        AddValidator(Release, text => ReleaseName.Parse(text) is not null, "Use NAMESPACE/NAME, such as monitoring/kps");
        AddValidator(OperatorNamespace, ReleaseName.IsValid, "Use lowercase letters, digits and hyphens");
        AddValidator(Repository, text => text.Length > 0, "Use the URL of a Git repository");
        AddValidator(Manifests, text => text.Length > 0, "Use the path of a folder");
        AddValidator(ValuesDirectory, text => text.Length > 0, "Use the path of a folder");
    }

    public Option<string> Release { get; } =
        new("--release")
        {
            Description = "kube-prometheus-stack release, as NAMESPACE/NAME. Without a file, the release is read from Kubernetes",
        };

    public Option<string> Repository { get; } =
        new("--repository")
        {
            Description =
                "URL of the Git repository for a new operator, which will track the current branch. "
                + "Omit this option if the operator already has its repositories",
        };

    public Option<string> Manifests { get; } =
        new("--manifests") { Description = "Folder for the release's manifests", DefaultValueFactory = _ => "clusters" };

    public Option<string> ValuesDirectory { get; } =
        new("--values-dir") { Description = "Folder for the two Helm values files", DefaultValueFactory = _ => "migration" };

    public Option<string> OperatorNamespace { get; } =
        new("--operator-namespace") { Description = "Namespace of this operator", DefaultValueFactory = _ => DefaultOperatorNamespace };

    public Option<bool> DiscardSilences { get; } =
        new("--discard-silences")
        {
            Description = "Discard the silences of a single Alertmanager replica without a volume. Requires access to Kubernetes",
        };

    public Option<bool> FollowChart { get; } =
        new("--follow-chart")
        {
            Description = "Take the servers' specs from the chart, so that helm upgrade keeps working. prometheus-operator stays installed",
        };

    public Option<bool> Force { get; } = new("--force") { Description = "Overwrite existing files" };

    public IEnumerable<Option> All =>
        [Release, FollowChart, Repository, Manifests, ValuesDirectory, OperatorNamespace, DiscardSilences, Force];

    private static void AddValidator(Option<string> option, Func<string, bool> isValid, string remediation) =>
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !isValid(text))
            {
                result.AddError($"{option.Name}: invalid value '{text}'. {remediation}");
            }
        });
}
