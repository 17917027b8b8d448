using System.Security.Cryptography;

namespace GitOpsOperator.Distribution.Tests.Scripts;

/// <summary>
/// A temporary checkout with the real scripts and an empty lock file. Its PATH has no package manager, so the scripts can download only
/// from the files and servers of a test.
/// </summary>
internal sealed class ScriptCheckout : IDisposable
{
    private const string HostPrograms =
        "bash sh env awk sed grep sort cut tr head tail cat cmp find xargs dirname basename realpath uname nproc mkdir mktemp cp mv rm ln "
        + "chmod install touch dd tar gzip flock sha256sum nice timeout git make nsenter setpriv setsid mount";

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("gitops-scripts-");

    public ScriptCheckout()
    {
        var scripts = Directory.EnumerateFiles(Checkout.File("scripts"), "*", SearchOption.AllDirectories);
        foreach (var file in scripts.Concat([Checkout.File("Makefile"), Checkout.File(".ci", "run")]))
        {
            File.Copy(file, CreateParentFolder(Path.GetRelativePath(Checkout.Root, file)));
        }

        Write("scripts/tools.lock", "");
        LinkHostPrograms(HostPrograms.Split(' '));
    }

    public string GetPath(string relativePath) => Path.Combine(_root.FullName, relativePath);

    public void Write(string path, string text) => File.WriteAllText(CreateParentFolder(path), text);

    public void WriteProgram(string path, string commands)
    {
        // The path may be a link to a program of the host.
        File.Delete(CreateParentFolder(path));
        Write(path, $"#!/bin/sh\n{commands}\n");
        new FileInfo(GetPath(path)).UnixFileMode |= UnixFileMode.UserExecute;
    }

    /// <summary>Adds programs to the PATH, and skips the test if the host lacks one.</summary>
    public void LinkHostPrograms(params string[] names)
    {
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(':');
        foreach (var name in names)
        {
            var program = folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
            Assert.SkipWhen(program is null, $"{name} is not installed");
            File.CreateSymbolicLink(CreateParentFolder($"bin/{name}"), program);
        }
    }

    public string ComputeChecksum(string path) => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(GetPath(path))));

    /// <summary>Runs a shell command in the checkout, asserts its exit code, and returns all of its output.</summary>
    public async Task<string> RunAsync(string command, int expectedExitCode = 0)
    {
        var (exitCode, output) = await Programs.RunAsync(
            "env",
            [
                "-i",
                "-C",
                _root.FullName,
                $"PATH={GetPath("bin")}",
                $"HOME={_root.FullName}",
                "bash",
                "--norc",
                "-c",
                $"exec 2>&1; {command}",
            ],
            "",
            TestContext.Current.CancellationToken
        );
        Assert.True(exitCode == expectedExitCode, $"{command} exited with {exitCode}:\n{output}");
        return output.TrimEnd();
    }

    public void Dispose() => _root.Delete(recursive: true);

    private string CreateParentFolder(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(GetPath(path))!);
        return GetPath(path);
    }
}
