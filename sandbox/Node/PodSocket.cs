using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// Connects to a port from inside a pod's network namespace, as a kubelet does. This also reaches servers that listen only on loopback.
/// </summary>
internal static class PodSocket
{
    private const int NetworkNamespace = 0x40000000;

    public static async Task<Socket> ConnectAsync(PodAddress location, int port, CancellationToken cancellationToken)
    {
        var socket = await CreateAsync(location.NamespacePath);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Creates a socket in a network namespace, where the socket then remains. A dedicated thread enters the namespace and exits
    /// afterwards.
    /// </summary>
    private static Task<Socket> CreateAsync(string path)
    {
        var completion = new TaskCompletionSource<Socket>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                using var network = File.OpenHandle(path);
                completion.SetResult(
                    SetNamespace(network, NetworkNamespace) == 0
                        ? new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
                        : throw new SocketException((int)SocketError.NetworkUnreachable)
                );
            }
            catch (Exception e)
            {
                completion.SetException(e);
            }
        });
        thread.Start();
        return completion.Task;
    }

    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetNamespace(SafeFileHandle network, int type);
}
