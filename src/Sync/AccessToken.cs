namespace GitOpsOperator.Sync;

/// <summary>Reads an access token from its file. Callers read the file again for each request.</summary>
internal static class AccessToken
{
    private const int MaxBytes = 64 * 1024;

    /// <summary>Returns the token, or null if no token file is configured.</summary>
    /// <exception cref="UnusableTokenException">
    /// The file is unreadable or invalid. The message includes the path but never the content.
    /// </exception>
    public static async Task<string?> ReadAsync(string? file, CancellationToken cancellationToken)
    {
        if (file is null)
        {
            return null;
        }

        var token = (await ReadCredentialFileAsync(file, cancellationToken)).Trim();
        return token switch
        {
            "" => throw new UnusableTokenException($"The token file {file} is empty. Write the token to this file."),
            _ when token.Any(char.IsControl) => throw new UnusableTokenException(
                $"The token file {file} contains more than one line. It must contain only the token."
            ),
            _ => token,
        };
    }

    /// <exception cref="UnusableTokenException">
    /// The file is unreadable or too large. The message includes the path but never the content.
    /// </exception>
    public static async Task<string> ReadCredentialFileAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            if (new FileInfo(file) is { Exists: true, Length: > MaxBytes })
            {
                throw new UnusableTokenException($"The token file {file} is larger than {MaxBytes} bytes. It must contain only the token.");
            }

            return System.Text.Encoding.UTF8.GetString(await File.ReadAllBytesAsync(file, cancellationToken));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new UnusableTokenException(
                $"Cannot read the token file {file} ({exception.GetType().Name}). "
                    + "Check that the file exists and that the operator can read it.",
                exception
            );
        }
    }
}

internal sealed class UnusableTokenException(string message, Exception? inner = null) : Exception(message, inner);
