namespace GitOpsOperator.Monitoring.Migration;

internal sealed partial record ReleaseName(string Namespace, string Name)
{
    /// <returns>The release, or null if the text is not in the format <c>NAMESPACE/NAME</c>.</returns>
    public static ReleaseName? Parse(string? text)
    {
        if (text?.Split('/') is [var namespaceName, var name] && IsValid(namespaceName) && IsValid(name))
        {
            return new(namespaceName, name);
        }

        return null;
    }

    /// <summary>Returns whether a name consists of the characters that Kubernetes allows. Such a name is safe in a file name.</summary>
    public static bool IsValid(string name) => SubdomainRegex().IsMatch(name);

    public override string ToString() => $"{Namespace}/{Name}";

    [GeneratedRegex(@"\A[a-z0-9](?:[-.a-z0-9]{0,200}[a-z0-9])?\z")]
    private static partial Regex SubdomainRegex();
}
