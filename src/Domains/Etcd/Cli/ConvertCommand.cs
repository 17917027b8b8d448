using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Domains.Etcd.Migration;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Cli;

/// <summary>The <c>convert</c> command, which translates another operator's manifests to this operator's format.</summary>
internal static class ConvertCommand
{
    /// <summary>
    /// The maximum input file size in bytes. This limit is higher than the manifest reader's limit, so the error for an oversized file
    /// normally comes from the reader.
    /// </summary>
    private const int MaxFile = 16 * 1024 * 1024;

    public static Command Create(ImmutableArray<DocumentKind> kindsOfOthers)
    {
        var file = new Argument<string>("file") { Description = "A file with documents of CoreOS' or etcd-io's etcd-operator" };
        var command = new OperatorCommand(
            "convert",
            """
            Convert another operator's etcd documents to this operator's format, and print them. Both mean the same: a cluster that
            this operator created from the originals is unchanged when you replace them. Neither form takes over a cluster that the other
            operator still runs; docs/etcd/migration.md describes how to migrate it.

            Fields without a counterpart are reported as by validate. A document with an error is not printed.
            """,
            OperatorCommand.Exit(ExitCode.Success, "all documents printed"),
            OperatorCommand.Exit(ExitCode.Blocked, "errors in documents")
        )
        {
            file,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var path = parsed.GetRequiredValue(file);
                if (!DocumentReader.IsDocumentFile(path))
                {
                    throw new CommandException($"{path}: documents are in files whose names end in .yaml or .yml");
                }

                if (new FileInfo(path) is { Exists: true, Length: > MaxFile and var length })
                {
                    throw new CommandException($"{path} has {length} bytes, which no document does");
                }

                var state = new DocumentReader([new EtcdClusterKind(), .. kindsOfOthers]).Read([
                    new(path, "", await File.ReadAllBytesAsync(path, cancellationToken)),
                ]);
                foreach (var finding in state.Findings)
                {
                    await parsed.InvocationConfiguration.Error.WriteLineAsync(finding.ToString());
                }

                foreach (var document in state.Documents.OfType<EtcdClusterDocument>().Where(document => document.WrittenFor is not null))
                {
                    await parsed.InvocationConfiguration.Output.WriteAsync(OwnDocument.Write(document));
                }

                if (state.Findings.Any(finding => finding.Severity == FindingSeverity.Error))
                {
                    return ExitCode.Blocked;
                }

                return state.Documents.OfType<EtcdClusterDocument>().Any(document => document.WrittenFor is not null)
                    ? ExitCode.Success
                    : throw new CommandException($"{path} defines no cluster of another operator");
            }
        );
        return command;
    }
}
