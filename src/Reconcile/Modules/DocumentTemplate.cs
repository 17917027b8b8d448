namespace GitOpsOperator.Reconcile.Modules;

/// <summary>A template for a new manifest.</summary>
/// <param name="Domain">The domain of the cluster that the manifest defines.</param>
/// <param name="Name">The name of the cluster in the template.</param>
/// <param name="Text">Returns commented manifests that are ready to commit.</param>
/// <param name="Schema">Returns the JSON Schema for editors. Null if another project publishes the schema.</param>
public sealed record DocumentTemplate(string Domain, string Name, Func<string> Text, Func<string>? Schema)
{
    /// <summary>Reads an embedded resource from a domain's assembly.</summary>
    public static string Resource(Type ofDomain, string name)
    {
        using var stream =
            ofDomain.Assembly.GetManifestResourceStream(name) ?? throw new ArgumentException($"There is no resource {name}", nameof(name));
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
