using System.CommandLine;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Cli;

/// <summary>Implements <c>convert</c>, which passes its input to the first converter that recognizes it.</summary>
internal static class ConvertCommand
{
    private const string StandardInput = "-";

    /// <summary>The maximum input size in bytes. A rendered Helm chart with its CRDs has several megabytes.</summary>
    private const int MaxInput = 16 * 1024 * 1024;

    public static Command Create(ImmutableArray<IManifestConverter> converters, ProgramAccess program)
    {
        var command = new OperatorCommand(
            "convert",
            "Convert the manifests of another operator or a Helm release. Like validate, this command reports unsupported fields.\n\n"
                + string.Join("\n\n", converters.Select(converter => converter.Help)),
            OperatorCommand.DescribeExit(ExitCode.Success, "all manifests were converted"),
            OperatorCommand.DescribeExit(ExitCode.Blocked, "at least one manifest has errors")
        );
        var path = command.AddArgument<string?>("file", "YAML file to convert, or - for standard input", isOptional: true);
        converters.SelectMany(converter => converter.Options).ToList().ForEach(command.Options.Add);
        var kubeconfig = command.AddKubeconfig();
        var context = command.AddContext();
        return command.WithAction(
            async (parsed, terminal, cancellationToken) =>
            {
                var file = parsed.GetValue(path) is { } fileName ? await ReadAsync(fileName, cancellationToken) : null;
                var request = new ConversionRequest(file, parsed, terminal, program, parsed.GetValue(kubeconfig), parsed.GetValue(context));
                foreach (var converter in converters)
                {
                    if (await converter.ConvertAsync(request, cancellationToken) is { } verdict)
                    {
                        return verdict;
                    }
                }

                throw new CommandException(
                    file is null
                        ? "missing input. Specify a file, - for standard input, or --release NAMESPACE/NAME"
                        : $"{file.Path} contains no {string.Join(", and no ", converters.Select(converter => converter.ExpectedInput))}"
                );
            }
        );
    }

    public static async Task<SourceFile> ReadAsync(string path, CancellationToken cancellationToken)
    {
        var isPiped = path == StandardInput;
        if (!isPiped && !ManifestReader.IsDocumentFile(path))
        {
            throw new CommandException($"{path}: the file name must end in .yaml or .yml");
        }

        var name = isPiped ? "standard input" : path;
        await using var input = isPiped ? Console.OpenStandardInput() : File.OpenRead(path);
        var content = new byte[MaxInput + 1];
        var length = await input.ReadAtLeastAsync(content, content.Length, throwOnEndOfStream: false, cancellationToken);
        if (length > MaxInput)
        {
            throw new CommandException($"{name} is too large for a manifest file (more than {MaxInput} bytes)");
        }

        return new(name, "", content.AsMemory(0, length)) { IsExplicit = isPiped };
    }
}
