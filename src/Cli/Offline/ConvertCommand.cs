namespace GitOpsOperator.Cli.Offline;

/// <summary>Implements <c>convert</c>, which passes its input to the first converter that recognizes it.</summary>
internal static class ConvertCommand
{
    private const string StandardInput = "-";

    /// <summary>The maximum input size in bytes. A rendered Helm chart with its CRDs has several megabytes.</summary>
    private const int MaxInputBytes = 16 * 1024 * 1024;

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
                var file = parsed.GetValue(path) is { } fileName ? await ReadInputFileAsync(fileName, cancellationToken) : null;
                var request = new ConversionRequest(file, parsed, terminal, program, parsed.GetValue(kubeconfig), parsed.GetValue(context));
                foreach (var converter in converters)
                {
                    var verdict = await converter.ConvertAsync(request, cancellationToken);
                    if (verdict is not null)
                    {
                        return verdict.Value;
                    }
                }

                if (file is null)
                {
                    throw new CommandException("missing input. Specify a file, - for standard input, or --release NAMESPACE/NAME");
                }

                var expectedInputs = converters.Select(converter => converter.ExpectedInput);
                throw new CommandException($"{file.Path} contains no {string.Join(", and no ", expectedInputs)}");
            }
        );
    }

    public static async Task<SourceFile> ReadInputFileAsync(string path, CancellationToken cancellationToken)
    {
        var isPiped = path == StandardInput;
        if (!isPiped && !ManifestReader.IsDocumentFile(path))
        {
            throw new CommandException($"{path}: the file name must end in .yaml or .yml");
        }

        var name = isPiped ? "standard input" : path;
        await using var input = isPiped ? Console.OpenStandardInput() : File.OpenRead(path);
        var content = new byte[MaxInputBytes + 1];
        var length = await input.ReadAtLeastAsync(content, content.Length, throwOnEndOfStream: false, cancellationToken);
        if (length > MaxInputBytes)
        {
            throw new CommandException($"{name} is too large for a manifest file (more than {MaxInputBytes} bytes)");
        }

        return new(name, "", content.AsMemory(0, length)) { IsExplicit = isPiped };
    }
}
