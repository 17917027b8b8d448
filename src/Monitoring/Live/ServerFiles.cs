namespace GitOpsOperator.Monitoring.Live;

/// <summary>All configuration files that the pods of one cluster read. The files may contain secrets.</summary>
public abstract record ServerFiles
{
    public abstract string Digest { get; }

    public virtual int ShardCount => 1;

    /// <summary>Lists the kinds of work that the files configure, each as the sentence that describes its loss.</summary>
    public abstract IEnumerable<string> ListDuties();

    /// <summary>Returns true if pods with the given layout mount every ConfigMap and Secret that the files need.</summary>
    public virtual bool FitsInto(FileLayout layout) => true;
}
