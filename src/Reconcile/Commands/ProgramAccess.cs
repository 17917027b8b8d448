using GitOpsOperator.Drift.Cache.Api;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>The services that are available to the CLI commands for etcd, Prometheus and Alertmanager.</summary>
/// <param name="Connect">
/// Connects to the API server that <c>--kubeconfig</c> and <c>--context</c> select. Pass null for a flag that is not set. The caller
/// disposes of the connection.
/// </param>
/// <param name="CreateLoggerFactory">
/// Creates loggers that write to standard error, so that standard output contains only the command's result. The caller disposes of the
/// factory.
/// </param>
public sealed record ProgramAccess(Func<string?, string?, ApiConnection> Connect, Func<ILoggerFactory> CreateLoggerFactory);
