using System.CommandLine;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Cli;

namespace GitOpsOperator.Demo;

/// <summary>Defines one subcommand for each demo.</summary>
internal static class DemoCommands
{
    public static RootCommand Create() =>
        new(
            """
            Demonstrates the operator in a local sandbox or on an existing Kubernetes cluster.
            """
        )
        {
            Local(),
            InCluster(),
        };

    private static Command Local()
    {
        var directory = Directory("demo");
        var @operator = Operator();
        var example = Example();
        var deploy = Deploy();
        var keep = new Option<bool>("--keep") { Description = "Keep the demo running after the last step, until you press Ctrl-C" };
        var gitea = new Option<bool>("--gitea") { Description = "Scale the cluster through a pull request on a local Gitea" };
        var all = new Option<bool>("--all") { Description = "Run all steps instead of only the main steps" };
        var kube = new Option<string?>("--kube-assets")
        {
            Description =
                "Folder that contains kube-apiserver, kube-controller-manager and etcd. The demo uses them instead of the sandbox's "
                + "built-in API server. To download them, run scripts/kube.sh",
        };
        var command = new Command(
            "local",
            "Run the demo locally. Commits resize a real etcd cluster, and the operator writes the status back to Git."
        )
        {
            directory,
            @operator,
            example,
            deploy,
            keep,
            all,
            gitea,
            kube,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                LocalDemo.RunAsync(
                    new(
                        new(
                            DemoPrograms.With(parsed.GetRequiredValue(@operator)),
                            Path.GetFullPath(parsed.GetRequiredValue(directory)),
                            SandboxBinaries.Folder(),
                            parsed.GetValue(kube)
                        )
                        {
                            Deploy = Path.GetFullPath(parsed.GetRequiredValue(deploy)),
                        },
                        parsed.GetRequiredValue(example),
                        parsed.GetValue(keep),
                        parsed.GetValue(all),
                        parsed.GetValue(gitea)
                    ),
                    Console.Out,
                    cancellationToken
                )
        );
        return command;
    }

    private static Command InCluster()
    {
        var directory = Directory("demo-in-cluster");
        var @operator = Operator();
        var example = Example();
        var deploy = Deploy();
        var kubeconfig = new Option<string?>("--kubeconfig")
        {
            Description = "Kubeconfig of an existing cluster to run the demo on. If omitted, the demo creates a local sandbox",
        };
        var image = new Option<string?>("--image")
        {
            Description =
                "Operator image to use with --kubeconfig. The cluster must be able to pull the image or already have it on its nodes. "
                + "To build the image, run `make image`",
        };
        var tools = new Option<string?>("--sandbox-image")
        {
            Description =
                "Image of the demo's etcd client, for use with --kubeconfig. To build the image, run `make sandbox-image`. "
                + "The default is gitops-sandbox, with the same registry path and tag as --image",
        };
        var command = new Command("in-cluster", "Install the operator in a cluster, then kill, uninstall and reinstall it.")
        {
            directory,
            @operator,
            example,
            deploy,
            kubeconfig,
            image,
            tools,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(kubeconfig) is null != result.GetValue(image) is null)
            {
                result.AddError(
                    "--kubeconfig and --image must be used together. Set --image to an operator image that the cluster can pull"
                );
            }

            if (result.GetValue(tools) is not null && result.GetValue(kubeconfig) is null)
            {
                result.AddError("--sandbox-image requires --kubeconfig");
            }
        });
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var folder = Path.GetFullPath(parsed.GetRequiredValue(directory));
                var start = parsed.GetRequiredValue(example);
                var manifests = parsed.GetRequiredValue(deploy);
                return parsed.GetValue(kubeconfig) is { } file
                    ? InClusterDemo.RunAsync(
                        ForeignCluster.With(
                            Path.Combine(SandboxBinaries.Folder(), "tools", "kubectl"),
                            Path.GetFullPath(file),
                            parsed.GetRequiredValue(image)!,
                            parsed.GetValue(tools)
                        ),
                        folder,
                        start,
                        manifests,
                        Console.Out,
                        cancellationToken
                    )
                    : InClusterDemo.RunAsync(
                        new(
                            new(DemoPrograms.With(parsed.GetRequiredValue(@operator)), folder, SandboxBinaries.Folder(), KubeAssets: null),
                            start,
                            Keep: false
                        ),
                        manifests,
                        Console.Out,
                        cancellationToken
                    );
            }
        );
        return command;
    }

    private static Option<string> Directory(string name) =>
        new("--directory")
        {
            Description = "Working folder. Its contents are deleted when the demo starts",
            DefaultValueFactory = _ => Path.Combine("out", name),
        };

    private static Option<string> Operator() =>
        new("--operator")
        {
            Description = "Path to the operator executable",
            DefaultValueFactory = _ => Path.Combine("out", DemoPrograms.OperatorName),
        };

    private static Option<string> Example() =>
        new("--example")
        {
            Description = "Folder with the initial contents of the Git repository",
            DefaultValueFactory = _ => Path.Combine("examples", "repo"),
        };

    private static Option<string> Deploy() =>
        new("--deploy")
        {
            Description = "Folder with the operator's installation manifests, including its RBAC permissions",
            DefaultValueFactory = _ => "deploy",
        };
}
