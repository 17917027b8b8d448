using System.Collections.Concurrent;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>A local server, either fake or real, that acts as the Git provider for one repository.</summary>
public interface IForgeTestServer : IAsyncDisposable
{
    /// <summary>The provider's name in the operator's configuration.</summary>
    string Kind { get; }

    Uri Api { get; }

    /// <summary>The repository's name in the operator's configuration.</summary>
    string Repository { get; }

    /// <summary>The only token that the server accepts.</summary>
    string AcceptedToken { get; }

    /// <summary>The fetch and push URLs if the provider hosts the repository, or null if the repository is a local folder.</summary>
    (string Read, string Write)? Remote => null;

    /// <summary>Errors that describe invalid requests, and responses that a real server would not have sent.</summary>
    ConcurrentQueue<string> Faults { get; }

    /// <summary>All commit statuses in order of creation. Each state uses the provider's own name for it.</summary>
    IReadOnlyList<(string Commit, string State)> CreatedStatuses { get; }

    /// <summary>Returns the ref to which a test pushes the commits of a pull request.</summary>
    string HeadRef(int number);

    void Open(int number, string head, string author = "alice", bool fork = false, string target = "main");

    void Merge(int number, string commit);

    /// <summary>Returns the comments that the operator's account has posted on a pull request.</summary>
    IReadOnlyList<string> OwnComments(int number);
}
