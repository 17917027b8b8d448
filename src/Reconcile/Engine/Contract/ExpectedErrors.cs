using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>Distinguishes failures of the environment, such as an unreachable API server, from bugs in the operator.</summary>
internal static class ExpectedErrors
{
    public static bool Includes(Exception error) =>
        error
            is KubernetesCallException
                or HttpRequestException
                or IOException
                or TimeoutException
                or StaleViewException
                or UnreadableObjectException
                or CommandException
        || TransientWriteError.IsRetryable(error);
}
