using System.Diagnostics;
using LibGit2Sharp;

namespace GitOpsOperator.TestKit.Git;

/// <summary>A bare repository, like that of a Git provider, and a user's clone of it. The Git executable creates all commits.</summary>
public sealed class TestRepository : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitops-sync-");
    private int _clock = 1_700_000_000;

    public TestRepository()
    {
        Git(_folder.FullName, "init", "--quiet", "--template=", "--bare", "--initial-branch=main", Bare);
        Git(_folder.FullName, "init", "--quiet", "--template=", "--initial-branch=main", Work);
        Git(Work, "remote", "add", "origin", Bare);
        Directory.CreateDirectory(Path.Combine(Bare, "hooks"));

        // Git would otherwise start a maintenance process after each commit and push.
        File.AppendAllText(Path.Combine(Bare, "config"), "[receive]\nautogc = false\n");
        File.AppendAllText(Path.Combine(Work, ".git", "config"), "[maintenance]\nauto = false\n");
    }

    /// <summary>The folder that contains the bare repository. A Git server can use this folder as its root.</summary>
    public string Root => Path.Combine(_folder.FullName, "served");

    public string Bare => Path.Combine(Root, "repo.git");

    public string Work => Path.Combine(_folder.FullName, "work");

    public string FileUrl => "file://" + Bare;

    /// <summary>Returns a path in the temporary folder, next to the repository.</summary>
    public string Folder(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Writes, commits and pushes files, and returns the commit ID. A file with null content is deleted.</summary>
    public string Commit(string message, params (string Path, string? Content)[] files)
    {
        foreach (var (path, content) in files)
        {
            var file = Path.Combine(Work, path);
            if (content is null)
            {
                File.Delete(file);
                continue;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, content);
        }

        Git(Work, "add", "--all");
        Git(Work, "commit", "--quiet", "--allow-empty", "-m", message);
        return PushHead();
    }

    /// <summary>Pushes to the bare repository with libgit2, because Git needs seven processes for each push. No hook runs.</summary>
    private string PushHead()
    {
        using var clone = new Repository(Work);
        if (clone.Network.Remotes["origin"] is var origin && origin.Url == Bare)
        {
            var options = new PushOptions { OnPushStatusError = error => throw new InvalidOperationException(error.Message) };
            clone.Network.Push(origin, clone.Head.CanonicalName, options);
        }
        else
        {
            Git(Work, "push", "--quiet", "origin", "HEAD");
        }

        return clone.Head.Tip.Sha;
    }

    public string Git(string directory, params string[] arguments) => GitWithInput(directory, "", arguments);

    public string GitWithInput(string directory, string input, params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["GIT_CONFIG_NOSYSTEM"] = "1";
        start.Environment["GIT_CONFIG_GLOBAL"] = "/dev/null";
        start.Environment["GIT_TERMINAL_PROMPT"] = "0";
        foreach (var role in (string[])["AUTHOR", "COMMITTER"])
        {
            start.Environment[$"GIT_{role}_NAME"] = "Someone";
            start.Environment[$"GIT_{role}_EMAIL"] = "someone@example.org";
            start.Environment[$"GIT_{role}_DATE"] = $"{_clock++} +0000";
        }

        using var git = Process.Start(start)!;
        var errors = git.StandardError.ReadToEndAsync();
        git.StandardInput.Write(input);
        git.StandardInput.Close();
        var output = git.StandardOutput.ReadToEnd();
        git.WaitForExit();
        return git.ExitCode == 0
            ? output.TrimEnd('\n')
            : throw new InvalidOperationException($"git {string.Join(' ', arguments)}: {errors.GetAwaiter().GetResult()}");
    }

    /// <summary>Writes an executable shell script that a test can run instead of Git, and returns its path.</summary>
    public string Program(string script)
    {
        var file = Folder($"program-{Guid.NewGuid()}");
        File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return file;
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
