using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Wetware.Cli.Configuration;
using Wetware.Cli.Http;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Host.Platform.Settings;
using Wetware.Host.Platform.Storage;

namespace Wetware.Cli.Start;

/// <summary><c>ww config</c>: the options with which a node would start, and their sources.</summary>
internal static class ConfigCommand
{
    private const string Default = "default";

    /// <param name="completion">Returns the sources of the options, once the command runs.</param>
    public static Command Create(Func<Completion> completion) =>
        new("config", "Show the options that a node gets from flags, the environment and a file.")
        {
            Create("check", "Check the options without starting anything.", (_, _, parsed) =>
            {
                completion().CheckVariables();
                var count = parsed.CommandResult.Command.Options.Count(option => Origin(option, parsed, completion()) != Default);
                Console.WriteLine(
                    IsJson(parsed, completion())
                        ? JsonSerializer.Serialize(new { valid = true, set = count })
                        : $"ok: {count} options are set"
                );
            }),
            Create("show", "Print each option, its value, and its source.", (node, http, parsed) =>
            {
                var options = node.Read(parsed);
                var values = node.All.Select(one => (one.Option, Shown(one.Setting, options)));
                foreach (var (option, value) in values.Concat(http.All.Select(option => (option, Given(option, parsed)))))
                {
                    var (name, source) = (option.Name[2..], Origin(option, parsed, completion()));
                    Console.WriteLine(
                        IsJson(parsed, completion())
                            ? JsonSerializer.Serialize(
                                new
                                {
                                    option = name,
                                    value,
                                    source,
                                }
                            )
                            : $"{name, -32} {(value.Length > 0 ? value : "-"), -32} {source}"
                    );
                }
            }),
        };

    private static Command Create(string name, string description, Action<NodeOptions, HttpOptions, ParseResult> print)
    {
        var command = new Command(name, description);
        var node = NodeOptions.AddTo(command, SharedOptions.DefaultAddress);
        var http = new HttpOptions(command);
        command.Add(StartCommand.LogOption());
        command.Add(SharedOptions.Json());
        command.Add(SharedOptions.Timeout());
        command.SetAction(parsed =>
        {
            var options = node.Read(parsed);
            options.Validate();
            StartCommand.CheckAccess(options);
            http.Read(parsed, options);
            _ = DataFolder.FindAbsent(Path.GetFullPath(options.DataFolder));
            print(node, http, parsed);
            return ExitCode.Success;
        });
        return command;
    }

    /// <summary>
    /// Whether <c>--json</c> was given on the command line. From the environment or a file, it only sets the format of the node's log.
    /// </summary>
    private static bool IsJson(ParseResult parsed, Completion completion) =>
        parsed.GetResult("--json") is OptionResult given && given.GetValueOrDefault<bool>() && completion.OriginOf(given.Option) is null;

    private static string Shown(Setting setting, WetwareOptions options) =>
        string.Join(',', setting.Write(options).Select(text => setting.IsSecret ? ClusterSecret.Hidden : text));

    private static string Given(Option option, ParseResult parsed) =>
        option is Option<bool> flag ? (parsed.GetValue(flag) ? "true" : "false") : string.Join(',', parsed.GetResult(option)?.Tokens ?? []);

    private static string Origin(Option option, ParseResult parsed, Completion completion) =>
        completion.OriginOf(option) ?? (parsed.GetResult(option) is { Implicit: false } ? "flag" : Default);
}
