using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>Finds the clients that lose access when a server changes its path or scheme, or starts to listen only on localhost.</summary>
internal static class WebAdvice
{
    public static IEnumerable<string> ListLostAccess(ServerComparison context)
    {
        var usesTls = WebConfiguration.IsEncrypted(context.Desired.Spec);
        var addresses = context.Live.Shards.SelectMany(shard => shard.Replicas).Select(replica => replica.Address).OfType<ServerAddress>();
        static bool ServesTls(ServerAddress address) => address.CertificateFile is not null;

        var changesScheme = addresses.Any(address => ServesTls(address) != usesTls);
        if (addresses.Any(address => address.Root.LocalPath.Trim('/') != context.Desired.RoutePrefix))
        {
            var path = DisplayText.Quote($"/{context.Desired.RoutePrefix}");
            yield return $"after the restart, each replica will serve only under the path {path}. "
                + $"Set this path in {context.Messages.ClientSettings}, and update the URL in other clients";
        }

        if (context.Desired.ListensLocally && addresses.Any())
        {
            yield return "after the restart, each replica will listen only on localhost, so clients must connect through a proxy sidecar "
                + "defined in spec.containers";
        }
        else if (changesScheme)
        {
            var (protocol, scheme) = usesTls ? ("HTTPS", "https") : ("plain HTTP", "http");
            yield return $"after the restart, each replica will serve only {protocol}. Set scheme: {scheme} in "
                + $"{context.Messages.ClientSettings}, and update the URL in other clients";
        }
    }
}
