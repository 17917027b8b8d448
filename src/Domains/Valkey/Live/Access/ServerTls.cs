using System.Net.Security;
using System.Security.Authentication;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

internal static class ServerTls
{
    /// <summary>
    /// Starts TLS on a connection to a member. Like a replica, it checks the CA but not the name, because a user's certificate need not
    /// name the members. An expired certificate is accepted, so that the operator can still observe the member.
    /// </summary>
    /// <returns>A stream that owns the connection.</returns>
    /// <exception cref="IOException">The handshake has failed.</exception>
    public static async Task<Stream> AuthenticateAsync(Stream connection, string trustBundle, CancellationToken cancellationToken)
    {
        using var verifier = new ChainVerifier(trustBundle);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            CertificateChainPolicy = verifier.Policy,
            RemoteCertificateValidationCallback = (_, _, _, errors) =>
                errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch,
        };
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(options, cancellationToken);
            return stream;
        }
        catch (Exception error) when (error is AuthenticationException or IOException or OperationCanceledException)
        {
            await stream.DisposeAsync();
            cancellationToken.ThrowIfCancellationRequested();

            // At its connection limit, a server cannot send its error, because it closes the connection before the handshake.
            var cause =
                error is AuthenticationException
                    ? "the TLS handshake has failed, possibly because the certificate is from another CA"
                    : "the server closes new TLS connections, as it does when clients hold all of maxclients";
            throw new IOException(cause, error);
        }
    }
}
