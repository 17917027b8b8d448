using System.CommandLine;
using System.Text;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Stores;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Domains.Etcd.Cli;

/// <summary>
/// What the pod of a restore runs first. Only the snapshot itself says of which release it is where it comes from a bucket, from another
/// etcd, or from a cluster that is gone; and an older release may start on it, and never be upgraded again.
/// </summary>
internal static class CheckSnapshotCommand
{
    public static OperatorCommand Create()
    {
        var file = new Argument<string>("file");
        var version = new Argument<string>("version");
        var command = new OperatorCommand(
            "check-snapshot",
            "Check that a release of etcd may begin with a snapshot.",
            OperatorCommand.Exit(ExitCode.Success, "it may")
        )
        {
            file,
            version,
        };
        command.Hidden = true;
        command.SetAction(
            (parsed, _) =>
            {
                var text = parsed.GetRequiredValue(version);
                Check(
                    parsed.GetRequiredValue(file),
                    EtcdVersion.TryParse(text, out var desired) ? desired : throw new CommandException($"'{text}' is no version of etcd")
                );
                return Task.FromResult(ExitCode.Success);
            }
        );
        return command;
    }

    /// <exception cref="CommandException">It may not.</exception>
    internal static void Check(string path, EtcdVersion desired)
    {
        // A cluster that has just been founded still calls itself an old one.
        if (VersionOf(path) is { } of && of.IsOfNewerMinorThan(desired) && EtcdVersionRules.CheckSnapshot(of, desired) is { } refused)
        {
            throw new CommandException(
                $"the snapshot is of etcd {of.MinorRelease}, and spec.version is {desired}: {refused.Reason}; give a version of "
                    + $"{of.MinorRelease}, or another snapshot"
            );
        }
    }

    /// <summary>Reads which version the cluster of a snapshot had, such as 3.6.0. Null if it does not say.</summary>
    internal static EtcdVersion? VersionOf(string path)
    {
        using var file = File.OpenRead(path);
        try
        {
            return
                new BoltFile(file).Find("cluster"u8, "clusterVersion"u8) is { } value
                && EtcdVersion.TryParse(Encoding.UTF8.GetString(value), out var version)
                ? version
                : null;
        }
        catch (InvalidDataException)
        {
            // Whether it is a snapshot at all is etcd's own tool to say.
            return null;
        }
    }
}
