namespace GitOpsOperator.Cli.Results;

/// <summary>The operator reports the applied objects like a repository, although they have neither a URL nor commits.</summary>
internal static class SourceText
{
    public static string Describe(string? source) => source == AppliedSource.Name ? "applied objects" : $"repository {source}";

    public static bool IsApplied(this ClusterReportDto cluster) => cluster.Repository == AppliedSource.Name;

    public static bool ServesAppliedObjects(this OperatorStatusDto status) =>
        status.Repositories?.Exists(source => source.Name == AppliedSource.Name) == true;
}
