using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.OperatorKit.Toy;

/// <summary>Runs commands in the test process with the toy domain, whose clusters converge without any pods.</summary>
internal sealed class ToyCommands(OperatorWorld world)
{
    public ToySystem System { get; } = [];

    public static string Manifest(string name, int nodes) =>
        $"apiVersion: gitops-operator.dev/v1alpha1\nkind: ToyCluster\nmetadata: {{name: {name}}}\nspec: {{nodes: {nodes}}}\n";

    public ImmutableArray<IDomainModule> CreateModules() => [.. Modules.Create(), new ToyModule(System)];

    public int CountNodes(string name) => System.GetValueOrDefault(new("toy", "default", name));

    /// <summary>Removes the etcd cluster from a repository, and sets the node count of the named toy clusters.</summary>
    public static void Commit(OperatorWorld target, int nodes, params string[] names)
    {
        target.Commit("toys.yaml", _ => string.Join("---\n", names.Select(name => Manifest(name, nodes))));
        if (File.Exists(Path.Combine(target.Repository, "orders.yaml")))
        {
            target.Commit("orders.yaml", _ => "");
        }
    }

    /// <param name="repository">Additional options of the repository, each with a leading comma.</param>
    /// <param name="settings">Additional top-level settings.</param>
    public string Configure(
        string repository = "",
        string settings = "",
        string? url = null,
        string? kubeconfig = null,
        bool writeBack = false
    ) =>
        world.Write(
            "config.yaml",
            $"kubeconfig: {kubeconfig ?? world.Kubeconfig}\nstateDirectory: {world.Folder}/commands\n{settings}\n"
                + $"repositories: [{{name: platform, url: {url ?? world.RepositoryUrl}, "
                + $"writeBack: {(writeBack ? "true" : "false")}{repository}}}]\n"
        );

    public async Task<(ExitCode Code, string Output, string Error)> RunAsync(params string[] arguments)
    {
        await using var output = new StringWriter();
        await using var error = new StringWriter();
        var code = await CommandLine.RunAsync(arguments, CreateModules, new() { Output = output, Error = error });
        TestContext.Current.TestOutputHelper?.WriteLine($"{string.Join(' ', arguments)}: {code}\n{output}{error}");
        return ((ExitCode)code, output.ToString(), error.ToString());
    }
}
