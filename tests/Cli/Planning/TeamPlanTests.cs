using GitOpsOperator.OperatorKit.Applied;

namespace GitOpsOperator.Cli.Tests.Planning;

[Tier(Tier.Test)]
public sealed class TeamPlanTests
{
    [Fact]
    public async Task Team_plans_an_apply_with_permissions_in_its_own_and_the_operator_namespace()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.KubectlAsync(
            "apply",
            "-f",
            Checkout.File("deploy", "namespace.yaml"),
            "-f",
            Checkout.File("deploy", "plan", "rbac.yaml")
        );
        await world.KubectlAsync("create", "namespace", "shop");
        await world.KubectlAsync("create", "serviceaccount", "team", "-n", "shop");
        foreach (var name in (string[])["shop", "default"])
        {
            await world.KubectlAsync(
                "create",
                "rolebinding",
                "team",
                "-n",
                name,
                "--clusterrole=gitops-operator-plan",
                "--serviceaccount=shop:team"
            );
        }

        await world.StartAsync(configure: configuration => configuration.LeaderElection.Enabled = true);
        var file = world.Git.Write("input.yaml", AppliedWorld.Format("cache"));
        var kubeconfig = await world.Git.CreateKubeconfigAsync("shop", "team");

        using var output = new StringWriter();
        string[] arguments = ["plan", file, "-n", "shop", "--kubeconfig", kubeconfig, "--operator", "default/default"];
        var code = await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output, Error = output });

        Assert.True(code == 1, $"{output}");
        Assert.Matches("(?s)1 member to add.*Partly checked", $"{output}");
    }
}
