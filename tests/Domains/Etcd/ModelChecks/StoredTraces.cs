namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Reads and writes the traces in <c>ModelChecks/ways</c>. The trace <c>MUTANT/PROPERTY.txt</c> makes a faulty planner violate that
/// property. The folder <c>found/</c> holds regression traces for bugs in the real planner.
/// </summary>
internal static class StoredTraces
{
    private static readonly string Folder = Checkout.File("tests", "Domains", "Etcd", "ModelChecks", "ways");

    /// <summary>Returns the paths of all traces, relative to <c>ModelChecks/ways</c>.</summary>
    public static IEnumerable<string> All() =>
        Directory
            .EnumerateFiles(Folder, "*.txt", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Folder, path))
            .Order(StringComparer.Ordinal);

    public static ModelTrace Read(string path) => ModelTrace.Parse(File.ReadAllText(Path.Combine(Folder, path)));

    /// <summary>Stores a trace if <c>UPDATE_WAYS=1</c> is set.</summary>
    public static void Update(string path, ModelTrace way)
    {
        if (Environment.GetEnvironmentVariable("UPDATE_WAYS") == "1")
        {
            var file = Path.Combine(Folder, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, way.ToString());
        }
    }
}
