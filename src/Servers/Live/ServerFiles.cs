namespace GitOpsOperator.Servers.Live;

/// <summary>All configuration files that the pods of one cluster read. The files may contain secrets.</summary>
public abstract record ServerFiles
{
    /// <summary>The combined digest of all files.</summary>
    public abstract string Digest { get; }
}
