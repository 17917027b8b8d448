namespace GitOpsOperator.Monitoring.Live;

/// <summary>All configuration files that the pods of one cluster read. The files may contain secrets.</summary>
public abstract record ServerFiles
{
    /// <summary>The combined digest of all files.</summary>
    public abstract string Digest { get; }

    /// <summary>The number of shards for which the files were rendered.</summary>
    public virtual int ShardCount => 1;

    /// <summary>Returns true if pods with the given layout mount every ConfigMap and Secret that the files need.</summary>
    public virtual bool FitsInto(FileLayout layout) => true;
}
