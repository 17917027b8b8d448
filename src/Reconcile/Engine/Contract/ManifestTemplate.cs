namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <param name="Domain">The type of workload (etcd, Prometheus or Alertmanager) that the manifest defines.</param>
/// <param name="Text">Returns ready-to-commit manifests that include explanatory comments.</param>
/// <param name="Schema">Returns the JSON Schema for editors. Null if another project publishes the schema.</param>
public sealed record ManifestTemplate(string Domain, string Name, Func<string> Text, Func<string>? Schema)
{
    public static string ReadResource(Type domainType, string name)
    {
        using var stream = domainType.Assembly.GetManifestResourceStream(name)
            ?? throw new ArgumentException($"Missing embedded resource {name}", nameof(name));
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
