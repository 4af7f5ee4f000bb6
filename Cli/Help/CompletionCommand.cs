using System.CommandLine;
using System.CommandLine.Completions;
using Wetware.Cli.Configuration;
using Wetware.Cli.ConsoleIO;

namespace Wetware.Cli.Help;

/// <summary>
/// <c>ww completion</c>: scripts for shells. The scripts call <c>ww</c> for each completion, so they stay valid after an upgrade.
/// </summary>
internal static class CompletionCommand
{
    private const string Bash = """
        _ww() {
            local IFS=$'\n'
            COMPREPLY=($("$1" completion bash --line "${COMP_LINE:0:COMP_POINT}" 2>/dev/null))
        }
        complete -o default -F _ww ww
        """;

    private const string Zsh = """
        #compdef ww
        _ww() {
            local -a found
            found=(${(f)"$($words[1] completion zsh --line "${words[1,CURRENT-1]} $PREFIX" 2>/dev/null)"})
            if (( $#found )); then _describe ww found; else _files; fi
        }
        (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i -D; }
        if [[ $funcstack[1] == _ww ]]; then _ww "$@"; else compdef _ww ww; fi
        """;

    private const string Fish = """
        function __ww_complete
            ww completion fish --line (commandline -cp | string collect) 2>/dev/null | string match -r '.+'
            or __fish_complete_path (commandline -ct)
        end
        complete -c ww -f -a '(__ww_complete)'
        """;

    private const string PowerShell = """
        Register-ArgumentCompleter -Native -CommandName ww -ScriptBlock {
            param($word, $command, $cursor)
            $length = $cursor - $command.Extent.StartOffset
            ww completion powershell --line $command.ToString().PadRight($length).Substring(0, $length) | ForEach-Object {
                $name, $help = $_ -split "`t"
                [System.Management.Automation.CompletionResult]::new($name, $name, 'ParameterValue', "$name $help")
            }
        }
        """;

    public static Command Create()
    {
        var shell = new Argument<string>("shell")
        {
            Description =
                "Add to its profile: 'source <(ww completion bash)', the same for zsh, 'ww completion fish | source', or "
                + "'ww completion powershell | Out-String | Invoke-Expression'.",
        };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish", "powershell");
        var line = new Option<string?>("--line") { Hidden = true };
        var command = new Command("completion", "Print the script with which a shell completes commands and options.") { shell, line };
        var result = ResultLine.ByFlag(command);
        command.SetAction(parsed =>
        {
            var kind = parsed.GetValue(shell);
            if (parsed.GetValue(line) is not { } typed)
            {
                var script = kind switch
                {
                    "bash" => Bash,
                    "zsh" => Zsh,
                    "fish" => Fish,
                    _ => PowerShell,
                };
                result.Print(parsed, new { shell = kind, script }, script);
                return;
            }

            foreach (var (word, help) in Suggest(parsed.RootCommandResult.Command, typed))
            {
                Console.WriteLine(
                    kind switch
                    {
                        "bash" => word,
                        "zsh" => $"{word}:{help}",
                        _ => $"{word}\t{help}",
                    }
                );
            }
        });
        return command;
    }

    /// <summary>The completions for the last word of a command line. If there are none, the shell offers file names.</summary>
    private static IEnumerable<(string Word, string Help)> Suggest(Command root, string line)
    {
        var words = line.TrimStart().Split(' ');
        var before = words.Skip(1).SkipLast(1).Where(static word => word.Length > 0).SkipWhile(static word => word == "help").ToArray();
        var command = before.Aggregate(root, static (parent, word) => parent.Subcommands.FirstOrDefault(sub => sub.Name == word) ?? parent);
        var options = command.Options.Union(root.Options.Where(static option => option.Recursive)).ToArray();
        var last = before.LastOrDefault("");
        var open = options.FirstOrDefault(one => one.Arity.MinimumNumberOfValues > 0 && (one.Name == last || one.Aliases.Contains(last)));
        var all =
            open is not null ? Values(open)
            : words[^1].StartsWith('-') ? Names(options)
            : Names(command.Subcommands).Concat(command.Arguments.SelectMany(Values));
        return all.Where(one => one.Word.StartsWith(words[^1], StringComparison.Ordinal));
    }

    private static IEnumerable<(string Word, string Help)> Names(IEnumerable<Symbol> symbols) =>
        symbols.Where(static symbol => !symbol.Hidden).Select(static symbol => (symbol.Name, ManualPage.FirstSentence(symbol)));

    private static IEnumerable<(string Word, string Help)> Values(Symbol symbol) =>
        symbol.Name.TrimStart('-') == "context" ? Contexts.Names.Select(static name => (name, ""))
        : symbol is Option { HelpName: { } choices } && choices.Contains('|') ? choices.Split('|').Select(static name => (name, ""))
        : symbol.GetCompletions(CompletionContext.Empty).Select(static item => (item.Label, ""));
}
