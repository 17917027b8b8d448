using System.CommandLine;
using System.CommandLine.Parsing;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>The <c>up</c> command, which runs a sandbox in the foreground.</summary>
internal static class UpCommand
{
    public static Command Create()
    {
        var directory = SandboxCommands.Folder();
        var binaries = new Option<string>("--binaries")
        {
            Description = "Directory that scripts/binaries.sh populates. You can also set GITOPS_SANDBOX_BINARIES",
            DefaultValueFactory = _ => SandboxBinaries.Folder(),
        };
        var git = new Option<string?>("--git") { Description = "Directory of bare Git repositories to serve over HTTP" };
        var kube = new Option<string?>("--kube-assets")
        {
            Description =
                "Directory that contains kube-apiserver, kube-controller-manager and etcd, to use instead of the built-in API server. "
                + "Run scripts/kube.sh to download them",
        };
        var projection = new Option<int>("--projection-delay")
        {
            Description = "Seconds before pods see a change to a mounted ConfigMap or Secret. Simulates the kubelet's sync delay",
        };
        var naming = new Option<int>("--name-delay") { Description = "Seconds after a pod starts until its DNS name resolves" };
        var start = Delay("--start-delay", "Seconds between scheduling a pod and starting its first container, such as 20 or 1-120");
        var storage = Delay("--storage-delay", "Seconds that new PVCs remain Pending, such as 20 or 1-120");
        var silence = Delay("--silent-addresses", "Seconds that a terminated pod's IP address drops packets, such as 20 or 1-120");
        var reach = new Option<int[]>("--reach")
        {
            Description = "Port on this machine's 127.0.0.1 to make reachable at the same address inside the sandbox. Can be repeated",
        };
        var programs = new Option<IReadOnlyDictionary<string, string>>("--image")
        {
            Description =
                "NAME=FOLDER: pods that use the image NAME run the local .NET executable FOLDER/NAME. "
                + "Repeat the option to add more images",
            CustomParser = Images,
            DefaultValueFactory = _ => new Dictionary<string, string>(),
        };
        var command = new Command(
            "up",
            """
            Run a sandbox in the foreground until interrupted.
            Exit code: 0 if interrupted, 1 on error, 2 if this machine does not allow Linux namespaces (the error lists the fixes).
            """
        )
        {
            directory,
            binaries,
            programs,
            git,
            kube,
            projection,
            naming,
            start,
            storage,
            silence,
            reach,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                SandboxCommand.RunAsync(
                    new()
                    {
                        Directory = parsed.GetRequiredValue(directory),
                        Binaries = parsed.GetRequiredValue(binaries),
                        Programs = parsed.GetRequiredValue(programs),
                        Repositories = parsed.GetValue(git),
                        KubeAssets = parsed.GetValue(kube),
                        ProjectionDelay = TimeSpan.FromSeconds(Math.Max(0, parsed.GetValue(projection))),
                        NameDelay = TimeSpan.FromSeconds(Math.Max(0, parsed.GetValue(naming))),
                        StartDelay = parsed.GetRequiredValue(start),
                        StorageDelay = parsed.GetRequiredValue(storage),
                        AddressSilence = parsed.GetRequiredValue(silence),
                        Reach = parsed.GetValue(reach) ?? [],
                    },
                    Console.Out,
                    cancellationToken
                )
        );
        return command;
    }

    private static Option<DelayRange> Delay(string name, string description) =>
        new(name)
        {
            Description = description,
            DefaultValueFactory = _ => DelayRange.None,
            CustomParser = result =>
            {
                var specified = result.Tokens[0].Value;
                if (DelayRange.Parse(specified) is { } range)
                {
                    return range;
                }

                result.AddError($"{name}: '{specified}' is not a number of seconds, such as 20 or 1-120");
                return DelayRange.None;
            },
        };

    private static Dictionary<string, string> Images(ArgumentResult result)
    {
        var programs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var token in result.Tokens)
        {
            if (token.Value.Split('=', 2) is [{ Length: > 0 } name, { Length: > 0 } folder])
            {
                programs[name] = folder;
                continue;
            }

            result.AddError($"--image: '{token.Value}' is not NAME=FOLDER, such as gitops-operator=out");
        }

        return programs;
    }
}
