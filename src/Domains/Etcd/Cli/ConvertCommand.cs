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
    /// The maximum input file size in bytes. The manifest reader has a lower limit, so the reader normally reports an oversized file before
    /// this limit is reached.
    /// </summary>
    private const int MaxFile = 16 * 1024 * 1024;

    public static Command Create(ImmutableArray<DocumentKind> kindsOfOthers)
    {
        var file = new Argument<string>("file") { Description = "YAML file written for the CoreOS or etcd-io etcd-operator" };
        var command = new OperatorCommand(
            "convert",
            """
            Convert another operator's etcd manifests to this operator's format, and print the result. If this operator already runs a
            cluster from the original manifest, switching to the converted manifest does not change the cluster. Converting a manifest
            does not migrate a cluster that the other operator still runs. See docs/etcd/migration.md for migration steps.

            Like validate, this command reports unsupported fields. Manifests with errors are not printed.
            """,
            OperatorCommand.Exit(ExitCode.Success, "all manifests were converted"),
            OperatorCommand.Exit(ExitCode.Blocked, "at least one manifest has errors")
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
                    throw new CommandException($"{path}: the file name must end in .yaml or .yml");
                }

                if (new FileInfo(path) is { Exists: true, Length: > MaxFile and var length })
                {
                    throw new CommandException($"{path} is too large for a manifest file ({length} bytes)");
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
                    await parsed.InvocationConfiguration.Output.WriteAsync(NativeDocumentWriter.Write(document));
                }

                if (state.Findings.Any(finding => finding.Severity == FindingSeverity.Error))
                {
                    return ExitCode.Blocked;
                }

                return state.Documents.OfType<EtcdClusterDocument>().Any(document => document.WrittenFor is not null)
                    ? ExitCode.Success
                    : throw new CommandException($"{path} contains no etcd cluster manifests written for another operator");
            }
        );
        return command;
    }
}
