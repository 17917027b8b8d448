namespace GitOpsOperator.Cli.Help;

internal static class CompletionCommand
{
    private const string Bash = """
        _gitops_operator() {
            local IFS=$'\n'
            COMPREPLY=($("${COMP_WORDS[0]}" __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
        }
        complete -o default -F _gitops_operator gitops-operator
        """;

    private const string Zsh = """
        #compdef gitops-operator
        _gitops_operator() {
            local -a found
            found=("${(@f)$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
            if [[ -n "${found[1]}" ]]; then compadd -a found; else _files; fi
        }
        compdef _gitops_operator gitops-operator
        """;

    private const string Fish = """
        function __gitops_operator
            set -l words (commandline -opc) (commandline -ct)
            set -l found ($words[1] __complete $words[2..-1] 2>/dev/null)
            if count $found >/dev/null
                printf '%s\n' $found
            else
                __fish_complete_path (commandline -ct)
            end
        end
        complete -c gitops-operator -f -a '(__gitops_operator)'
        """;

    public static Command Create()
    {
        var command = new OperatorCommand(
            "completion",
            """
            Print a shell script that completes commands, options and cluster names. The script fetches cluster names
            from the running operator. To enable completion:

            - bash: add `source <(gitops-operator completion bash)` to ~/.bashrc.
            - zsh: add `source <(gitops-operator completion zsh)` to ~/.zshrc, after compinit.
            - fish: run `gitops-operator completion fish > ~/.config/fish/completions/gitops-operator.fish`.
            """,
            OperatorCommand.DescribeExit(ExitCode.Success, "the script was printed")
        );
        var scriptsByShell = new Dictionary<string, string>
        {
            ["bash"] = Bash,
            ["zsh"] = Zsh,
            ["fish"] = Fish,
        };
        var shell = command.AddArgument<string>("shell", "Shell to generate the script for: bash, zsh or fish");
        shell.AcceptOnlyFromAmong([.. scriptsByShell.Keys]);
        return command.WithPrintAction(parsed => $"{scriptsByShell[parsed.GetRequiredValue(shell)]}\n");
    }
}
